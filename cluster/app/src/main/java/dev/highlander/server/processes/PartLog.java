package dev.highlander.server.processes;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A child process's log file, rotated with one backup. Thread-safe. */
final class PartLog {
    private static final Logger LOG = LoggerFactory.getLogger(PartLog.class);
    private static final long MAX_BYTES = 5L << 20;

    private final Path file;
    // Guarded by this.
    private long size;

    private PartLog(Path file, long size) {
        this.file = file;
        this.size = size;
    }

    /** Opens the file for appending; its directory must exist. */
    static PartLog open(Path file) throws IOException {
        return new PartLog(file, Files.exists(file) ? Files.size(file) : 0);
    }

    /** Appends a line, or drops it if the write fails. */
    synchronized void write(String line) {
        byte[] bytes = (line + "\n").getBytes(StandardCharsets.UTF_8);
        try {
            if (size + bytes.length > MAX_BYTES) {
                Files.move(file, file.resolveSibling(file.getFileName() + ".1"), StandardCopyOption.REPLACE_EXISTING);
                size = 0;
            }
            Files.write(file, bytes, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            size += bytes.length;
        } catch (IOException e) {
            LOG.debug("event=log-not-written file={}", file, e);
        }
    }
}
