package dev.highlander.controlplane.store.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The file operations on one flat directory that the journal's durability depends on. Tests use an implementation that
 * drops and tears unsynced writes.
 */
interface Volume extends AutoCloseable {
    /** The names of the files, in no particular order. */
    List<String> names() throws IOException;

    /** Creates an empty file, replacing any existing one. */
    OpenFile create(String name) throws IOException;

    /** Opens an existing file. */
    OpenFile open(String name) throws IOException;

    /** Renames a file atomically, replacing any existing target. */
    void rename(String from, String to) throws IOException;

    /** Deletes an existing file. */
    void delete(String name) throws IOException;

    /** Syncs the directory, which makes creations, renames and deletions durable. */
    void force() throws IOException;

    /** Whether a store has used this directory before. If so, missing files mean data loss. */
    default boolean wasUsed() {
        return false;
    }

    /** Records that a store has created its files here. */
    default void markUsed() throws IOException {}

    /** The path of a file for messages, or of the directory if the name is empty. */
    String path(String name);

    @Override
    void close();

    /** A file of a volume. */
    interface OpenFile extends AutoCloseable {
        /** Its length in bytes. */
        long size() throws IOException;

        /** Reads from a position until the buffer is full or the file ends. */
        void read(ByteBuffer buffer, long position) throws IOException;

        /** Writes all of the buffer at a position; the file grows if need be. */
        void write(ByteBuffer buffer, long position) throws IOException;

        void truncate(long length) throws IOException;

        /** Makes all earlier writes and truncations durable. */
        void force() throws IOException;

        @Override
        void close();
    }
}
