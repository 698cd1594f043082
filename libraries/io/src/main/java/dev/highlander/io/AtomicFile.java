package dev.highlander.io;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Replaces a file by writing another and renaming it, so that a reader finds the old content or all of the new. */
public final class AtomicFile {
    private AtomicFile() {}

    /** For a file with one writer, which uses {@code NAME.new}. A power cut may leave the file empty. */
    public static void write(Path file, byte[] content) throws IOException {
        Files.move(Files.write(temporary(file), content), file, ATOMIC_MOVE);
    }

    /** The same for a text, in UTF-8. */
    public static void write(Path file, String text) throws IOException {
        write(file, text.getBytes(StandardCharsets.UTF_8));
    }

    /** The same, but a power cut leaves the old or the new content. To be sure of the new, call {@link #syncDirectory} next. */
    public static void writeSynced(Path file, byte[] content) throws IOException {
        writeSynced(file, content, temporary(file));
    }

    /** The same through the given temporary file, which must be in the same directory. */
    public static void writeSynced(Path file, byte[] content, Path temporary) throws IOException {
        Files.move(Files.write(temporary, content, CREATE, WRITE, TRUNCATE_EXISTING, SYNC), file, ATOMIC_MOVE);
    }

    /** Like {@link #writeSynced}, for a file that only its owner may ever read. Several processes may write it at once. */
    public static void writePrivate(Path file, byte[] content) throws IOException {
        // A temporary file is created with the mode 0600.
        Path temporary = Files.createTempFile(file.toAbsolutePath().getParent(), "." + file.getFileName(), ".tmp");
        try {
            writeSynced(file, content, temporary);
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    /** Makes the creations, renames and deletions in a directory survive a power cut. */
    public static void syncDirectory(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory, READ)) {
            channel.force(true);
        }
    }

    private static Path temporary(Path file) {
        return file.resolveSibling(file.getFileName() + ".new");
    }
}
