package dev.highlander.server.keys;

import dev.highlander.controlplane.store.backup.Backup;
import dev.highlander.io.AtomicFile;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The cluster's keys and certificates, as a backup takes and restores them.
 *
 * @param path the folder
 */
public record KeyFolder(Path path) {
    /** Its keys and certificates by name; none if there is no such folder. */
    public Map<String, String> read() throws IOException {
        Map<String, String> files = new TreeMap<>();
        if (Files.isDirectory(path)) {
            try (DirectoryStream<Path> found = Files.newDirectoryStream(path, "*.{key,crt}")) {
                for (Path file : found) {
                    if (Backup.isKeyName(file.getFileName().toString())) {
                        files.put(file.getFileName().toString(), Files.readString(file));
                    }
                }
            }
        }
        return files;
    }

    /** Whether it has the same CA and service account keys; the other certificates can be reissued. */
    public boolean matches(Map<String, String> keys) throws IOException {
        Map<String, String> own = read();
        return Stream.of("ca.key", "service-accounts.key")
                .allMatch(name -> Objects.equals(own.get(name), keys.get(name)));
    }

    /** Replaces its contents. */
    public void replaceWith(Map<String, String> keys) throws IOException {
        Files.createDirectories(path,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        for (String name : read().keySet()) {
            Files.delete(path.resolve(name));
        }
        for (Map.Entry<String, String> key : keys.entrySet()) {
            Path file = Files.createFile(path.resolve(key.getKey()),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            Files.writeString(file, key.getValue(), StandardOpenOption.WRITE, StandardOpenOption.SYNC);
        }
        AtomicFile.syncDirectory(path);
    }
}
