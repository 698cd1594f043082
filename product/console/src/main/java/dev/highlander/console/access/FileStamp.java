package dev.highlander.console.access;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import org.jspecify.annotations.Nullable;

/**
 * What tells that a file is another than before, without reading it.
 *
 * @param size in bytes
 * @param modified when it was last written, in milliseconds of the epoch
 * @param key its place on the disk, which is another after a mounted Secret was exchanged; null where there is no such thing
 */
public record FileStamp(long size, long modified, @Nullable Object key) {
    /** The file as it is now. */
    public static FileStamp of(Path file) throws IOException {
        BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
        return new FileStamp(attributes.size(), attributes.lastModifiedTime().toMillis(), attributes.fileKey());
    }
}
