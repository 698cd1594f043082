package dev.highlander.controlplane.store.journal;

import dev.highlander.controlplane.store.Revision;
import dev.highlander.controlplane.store.backup.Contents;
import dev.highlander.controlplane.store.timeline.Root;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Direct access to a journal store's files for checks, backups, repairs and restores. An instance holds the directory's
 * lock, so no store can open it.
 */
public final class JournalDirectory implements AutoCloseable {
    private static final int READS = 5;

    private final DirectoryVolume volume;

    private JournalDirectory(DirectoryVolume volume) {
        this.volume = volume;
    }

    /** Whether a directory has any snapshot or journal file. */
    public static boolean exists(Path directory) throws IOException {
        return Files.isDirectory(directory) && !files(DirectoryVolume.readOnly(directory)).isEmpty();
    }

    /** Reads a directory up to the first corruption. Read-only, and safe while a store is running there. */
    public static Contents read(Path directory) throws IOException {
        for (int tried = 1;; tried++) {
            try (Volume volume = DirectoryVolume.readOnly(directory)) {
                return JournalReader.read(volume);
            } catch (NoSuchFileException e) {
                // The running store deleted the file after taking a newer snapshot.
                if (tried == READS) {
                    throw e;
                }
            }
        }
    }

    /**
     * Locks a directory, which is created if need be.
     *
     * @throws dev.highlander.controlplane.store.StoreException if a store runs there
     */
    public static JournalDirectory lock(Path directory) throws IOException {
        return new JournalDirectory(DirectoryVolume.open(directory));
    }

    /** The highest revision in any file name, even if that file is unreadable. */
    public Revision highestNamed() throws IOException {
        List<String> names = volume.names();
        return Stream.of(FileHeader.Kind.values()).flatMap(kind -> SnapshotTaker.revisions(names, kind).stream())
                .max(Comparator.naturalOrder()).orElse(Revision.ZERO);
    }

    /** Copies all files to another directory, durably. */
    public void copyTo(Path other) throws IOException {
        try (DirectoryVolume copy = DirectoryVolume.open(other)) {
            for (String name : volume.names()) {
                Files.copy(Path.of(volume.path(name)), Path.of(copy.path(name)));
                try (Volume.OpenFile file = copy.open(name)) {
                    file.force();
                }
            }
            copy.force();
        }
    }

    /**
     * Replaces the store's contents. A crash leaves the old contents, the new ones, or a directory that fails to open.
     *
     * @param root the new state, at a revision higher than any in the directory
     */
    public void replaceWith(Root root) throws IOException {
        List<String> old = files(volume);
        SnapshotFile.write(volume, root, () -> false);
        Journal.newSegment(volume, root.revision().next()).close();
        for (String name : old) {
            volume.delete(name);
        }
        volume.force();
        volume.markUsed();
    }

    private static List<String> files(Volume volume) throws IOException {
        return volume.names().stream()
                .filter(name -> FileHeader.Kind.SEGMENT.names(name) || FileHeader.Kind.SNAPSHOT.names(name)).toList();
    }

    @Override
    public void close() {
        volume.close();
    }
}
