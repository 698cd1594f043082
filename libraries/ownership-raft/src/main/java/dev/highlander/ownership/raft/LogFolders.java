package dev.highlander.ownership.raft;

import dev.highlander.ownership.raft.internal.storage.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Folders with logs that are used no more. */
final class LogFolders {
    private LogFolders() {}

    /**
     * Moves a log out of the way.
     *
     * @param kept whether it may still be of use; else it is deleted
     * @return where it is now; the folder itself if it was deleted or not there
     */
    static Path setAside(Path folder, boolean kept) throws IOException {
        if (!Files.isDirectory(folder)) {
            return folder;
        }
        if (kept) {
            return Files.move(folder, unusedName(folder));
        }
        List<Path> all;
        try (Stream<Path> walk = Files.walk(folder)) {
            all = walk.sorted(Comparator.reverseOrder()).toList();
        }
        for (Path each : all) {
            Files.delete(each);
        }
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
