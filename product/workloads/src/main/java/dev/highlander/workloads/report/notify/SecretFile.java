package dev.highlander.workloads.report.notify;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads a receiver's URL or password. Callers do so for each message, so that a changed Secret needs no restart. */
final class SecretFile {
    static final int MAX_BYTES = 8192;

    private SecretFile() {}

    /** Up to one byte more than the limit, without a byte order mark. {@code content} says in an error what belongs into the file. */
    static String read(Path file, String content) throws IOException {
        if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
            throw new IOException("the file " + file + " is missing or unreadable; put " + content + " into it");
        }
        try (InputStream in = Files.newInputStream(file)) {
            return new String(in.readNBytes(MAX_BYTES + 1), StandardCharsets.UTF_8).replaceFirst("^\\uFEFF", "");
        }
    }
}
