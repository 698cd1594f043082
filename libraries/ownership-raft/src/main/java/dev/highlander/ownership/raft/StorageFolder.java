package dev.highlander.ownership.raft;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * Chooses and creates a node's log directory.
 *
 * <p>An "in-memory" log is stored on tmpfs. Its votes and entries survive a restart of the process, and are lost only
 * with the machine or pod. Ratis' own in-memory log is lost with the process and cannot be compacted.
 */
final class StorageFolder {
    private static final Path MEMORY = Path.of("/dev/shm");

    private StorageFolder() {}

    /** Returns the directory, creating it if necessary. */
    static Path of(RaftConfig config) throws IOException {
        Path folder = config.dataDir();
        if (folder == null) {
            folder = memory().resolve("highlander-raft-" + config.id() + "-" + config.self().port());
        }
        // Ratis installs a snapshot only into a directory whose path is absolute and normalised.
        return make(folder).toRealPath();
    }

    private static Path memory() {
        return Files.isWritable(MEMORY) ? MEMORY : Path.of(System.getProperty("java.io.tmpdir"));
    }

    static Path make(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            Path parent = folder.toAbsolutePath().getParent();
            if (parent != null) {
                Files.createDirectories(parent);
            }
            // Other users must not read or write the log.
            Files.createDirectory(folder,
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        }
        return folder;
    }
}
