package dev.highlander.ownership.raft;

import dev.highlander.ownership.raft.internal.storage.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.ratis.util.FileUtils;

/** Moves, copies or deletes log directories that are being discarded or repaired. */
final class LogFolders {
    private LogFolders() {}

    /**
     * Moves a log aside, or deletes it.
     *
     * @param kept true to move the log, false to delete it
     * @return the new path; the original one if the log was deleted or did not exist
     */
    static Path setAside(Path folder, boolean kept) throws IOException {
        if (!Files.isDirectory(folder)) {
            return folder;
        }
        if (kept) {
            return Files.move(folder, unusedName(folder));
        }
        FileUtils.deleteFully(folder);
        return folder;
    }

    /** Copies a log before it is changed, and returns the copy. */
    static Path copyAside(Path folder) throws IOException {
        Path aside = unusedName(folder);
        try (Stream<Path> walk = Files.walk(folder)) {
            for (Path each : walk.toList()) {
                Files.copy(each, aside.resolve(folder.relativize(each)));
            }
        }
        DurableFiles.syncTree(aside);
        return aside;
    }

    private static Path unusedName(Path folder) {
        return IntStream.iterate(1, number -> number + 1)
                .mapToObj(number -> folder.resolveSibling(folder.getFileName() + ".aside-" + number))
                .filter(aside -> !Files.exists(aside)).findFirst().orElseThrow();
    }
}
