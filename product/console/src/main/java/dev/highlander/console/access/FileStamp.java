package dev.highlander.console.access;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import org.jspecify.annotations.Nullable;

/**
 * The attributes that show whether a file has changed, without reading it.
 *
 * @param size in bytes
 * @param modified the modification time, in epoch milliseconds
 * @param key the file key (inode), which changes when a mounted Secret is updated; null if the file system has none
 */
public record FileStamp(long size, long modified, @Nullable Object key) {
    /** Reads a file's current attributes. */
    public static FileStamp of(Path file) throws IOException {
        BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
        return new FileStamp(attributes.size(), attributes.lastModifiedTime().toMillis(), attributes.fileKey());
    }
}
