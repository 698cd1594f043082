package dev.highlander.app.cli.data;

import dev.highlander.io.AtomicFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/** Writes files that only their owner can read. */
public final class PrivateFiles {
    private PrivateFiles() {}

    /** Replaces a file atomically, unless it has this content already. */
    public static void replace(Path file, byte[] content) throws IOException {
        if (Files.exists(file) && Arrays.equals(Files.readAllBytes(file), content)) {
            return;
        }
        AtomicFile.writePrivate(file, content);
    }
}
