package dev.highlander.pki;

import dev.highlander.io.AtomicFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/** Writes files atomically, with owner-only permissions. */
final class OwnerOnlyFiles {
    private static final Set<PosixFilePermission> OWNER_FOLDER = PosixFilePermissions.fromString("rwx------");

    private OwnerOnlyFiles() {}

    /**
     * Replaces a file, and creates its directory if that is missing.
     *
     * @throws IOException if the directory cannot be created or written
     */
    static void write(Path file, byte[] content) throws IOException {
        Path folder = file.toAbsolutePath().getParent();
        if (folder == null) {
            throw new IOException(file + " is not a file");
        }
        folder(folder);
        AtomicFile.writePrivate(file, content);
    }

    private static void folder(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            Files.createDirectories(folder, mode(folder, OWNER_FOLDER));
        }
    }

    private static FileAttribute<?>[] mode(Path file, Set<PosixFilePermission> mode) {
        // Windows has no POSIX modes. Files in a home directory inherit an owner-only ACL there.
        return file.getFileSystem().supportedFileAttributeViews().contains("posix")
                ? new FileAttribute<?>[]{PosixFilePermissions.asFileAttribute(mode)}
                : new FileAttribute<?>[0];
    }
}
