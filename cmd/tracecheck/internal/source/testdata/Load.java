import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Properties;
import java.util.Scanner;

/** Reads a file from each line of hexadecimal digits, and prints its entries the same way, or "refused". */
class Load {
    static String hex(String text) {
        // Half of a surrogate pair has no UTF-8. Go reads it as U+FFFD.
        return HexFormat.of().formatHex(text.replaceAll("\\p{Cs}", "\ufffd").getBytes(StandardCharsets.UTF_8));
    }

    public static void main(String[] args) throws Exception {
        StringBuilder out = new StringBuilder();
        for (Scanner in = new Scanner(System.in); in.hasNextLine(); out.append('\n')) {
            Properties file = new Properties();
            try {
                file.load(new ByteArrayInputStream(HexFormat.of().parseHex(in.nextLine())));
                file.forEach((key, value) -> out.append(hex((String) key) + "=" + hex((String) value) + " "));
            } catch (IllegalArgumentException e) {
                out.append("refused");
            }
        }
        System.out.print(out);
    }
}
