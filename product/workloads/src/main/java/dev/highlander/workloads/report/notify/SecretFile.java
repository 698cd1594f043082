package dev.highlander.workloads.report.notify;

import dev.highlander.io.FileText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads a receiver's URL or password. Callers do so for each message, so that a changed Secret needs no restart. */
final class SecretFile {
    static final int MAX_BYTES = 8192;

    private SecretFile() {}

    /** {@code content} says in an error what belongs into the file. */
    static String read(Path file, String content) throws IOException {
        if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
            throw new IOException("the file " + file + " is missing or unreadable; put " + content + " into it");
        }
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            if (bytes.length > MAX_BYTES) {
                throw new IOException(
                        "the file " + file + " must hold only " + content + ", of at most " + MAX_BYTES + " bytes");
            }
            return FileText.decode(bytes);
        }
    }
}
