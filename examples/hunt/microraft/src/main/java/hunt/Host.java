package hunt;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;

/**
 * Runs a server for each relay that connects. The hunt starts thousands of servers, and a new JVM for each would take most of its time.
 * This works for any library that keeps no state in static fields.
 */
public final class Host {
    public static void main(String[] args) throws IOException {
        var listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(UnixDomainSocketAddress.of(args[0]));
        while (true) {
            SocketChannel relay = listener.accept();
            new Thread(() -> serve(relay)).start();
        }
    }

    private static void serve(SocketChannel relay) {
        try (relay) {
            var in = new BufferedReader(Channels.newReader(relay, UTF_8));
            Writer out = Channels.newWriter(relay, UTF_8);
            Path folder = Path.of(in.readLine());
            var server = new Server(folder);
            try {
                for (String line = in.readLine(); line != null; line = in.readLine()) {
                    out.write(server.handle(line));
                    out.flush();
                }
            } catch (RuntimeException | Error crash) {
                try (var why = new PrintWriter(folder.resolve("crash").toFile())) {
                    crash.printStackTrace(why);
                }
            }
        } catch (IOException killed) {
            // The hunt has killed the relay, and so the server ends too.
        }
    }
}
