package io.github.tracecheck;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.Paths;

/** The history file of one client. If it cannot be written, recording stops and the application continues. */
final class History {
    private final String client;

    /** Not buffered, so a killed process loses no line. Null after an error or close. */
    private OutputStream out;

    History(String folder, String client) {
        this.client = quote(client);
        try {
            Path dir = Files.createDirectories(Paths.get(folder));
            Path file = Files.createTempFile(dir, client.replaceAll("[^\\w.-]", "_") + "-", ".ndjson");
            out = new FileOutputStream(file.toFile());
        } catch (IOException | RuntimeException e) {
            giveUp(e);
        }
    }

    /** Writes one operation in Jepsen's form. Value and fields are JSON already. */
    synchronized void write(String type, String f, String value, String fields) {
        if (out == null) {
            return;
        }
        String line = "{\"timestamp\":" + System.currentTimeMillis() + ",\"process\":" + client
            + ",\"type\":\"" + type + "\",\"f\":\"" + f + "\",\"value\":" + value + fields + "}\n";
        try {
            out.write(line.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            giveUp(e);
        }
    }

    synchronized void close() {
        try {
            if (out != null) {
                out.close();
            }
        } catch (IOException e) {
            // Nothing is buffered, so nothing is lost.
        }
        out = null;
    }

    private void giveUp(Exception e) {
        System.err.println("tracecheck: cannot record client " + client + ": " + e + "; set tracecheck.dir to a writable folder");
        close();
    }

    /** Returns text as a JSON string. */
    static String quote(String text) {
        StringBuilder b = new StringBuilder("\"");
        for (char c : text.toCharArray()) {
            if (c < ' ' || c == '"' || c == '\\') {
                b.append(String.format("\\u%04x", (int) c));
            } else {
                b.append(c);
            }
        }
        return b.append('"').toString();
    }
}
