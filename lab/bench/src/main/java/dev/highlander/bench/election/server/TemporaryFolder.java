package dev.highlander.bench.election.server;

import dev.highlander.bench.election.AtExit;
import dev.highlander.io.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A temporary directory that is deleted recursively on close, or when the JVM shuts down. */
public final class TemporaryFolder implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TemporaryFolder.class);

    private final Path path;
    private final AtExit.Pending ending;

    private TemporaryFolder(Path path) {
        this.path = path;
        this.ending = AtExit.add(this::remove);
    }

    /** Creates a directory. Call this before starting the processes that use it, so that shutdown stops them first. */
    public static TemporaryFolder make(String prefix) throws IOException {
        return new TemporaryFolder(Files.createTempDirectory(prefix));
    }

    /** Creates a directory under the given parent. */
    public static TemporaryFolder make(Path parent, String prefix) throws IOException {
        return new TemporaryFolder(Files.createTempDirectory(parent, prefix));
    }

    public Path path() {
        return path;
    }

    @Override
    public void close() {
        // Avoid racing with the shutdown hook.
        if (ending.cancel()) {
            remove();
        }
    }

    private void remove() {
        try {
            FileTree.delete(path);
        } catch (IOException e) {
            LOG.warn("event=folder-left path={}", path, e);
        }
    }
}
