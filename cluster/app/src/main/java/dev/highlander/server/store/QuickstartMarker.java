package dev.highlander.server.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * Marks a data directory that has only ever run the quick start. In any other, {@code up} without {@code --config} more likely means a
 * forgotten flag than that the workloads of the earlier file should go.
 */
public final class QuickstartMarker {
    private static final String FILE = "quickstart-only";

    private QuickstartMarker() {}

    /** Whether a directory is new or marked. Call it before writing to the directory. */
    public static boolean holdsNothingElse(Path directory) throws IOException {
        if (!Files.isDirectory(directory) || Files.exists(directory.resolve(FILE))) {
            return true;
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.findAny().isEmpty();
        }
    }

    public static void set(Path directory, boolean quickstartOnly) throws IOException {
        if (quickstartOnly) {
            Files.writeString(directory.resolve(FILE), "");
        } else {
            Files.deleteIfExists(directory.resolve(FILE));
        }
    }
}
