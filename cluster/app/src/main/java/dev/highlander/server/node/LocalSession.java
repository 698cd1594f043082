package dev.highlander.server.node;

import dev.highlander.controlplane.apiserver.streams.NodeStreams;
import dev.highlander.controlplane.apiserver.streams.NodeStreams.Wanted;
import dev.highlander.controlplane.node.runtime.Execution;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;

/** Adapts an {@link Execution} to the API server's session interface. */
final class LocalSession implements NodeStreams.Session {
    private final Execution process;
    private final Wanted wanted;

    /**
     * Takes ownership of the process.
     *
     * @param command true for exec, whose stdin is closed immediately unless it was requested; false for attach
     */
    LocalSession(Execution process, Wanted wanted, boolean command) throws IOException {
        this.process = process;
        this.wanted = wanted;
        if (command && !wanted.input()) {
            process.input().close();
        }
    }

    @Override
    public OutputStream input() {
        return wanted.input() ? process.input() : OutputStream.nullOutputStream();
    }

    @Override
    public InputStream output() {
        return process.output();
    }

    @Override
    public InputStream error() {
        return process.error();
    }

    @Override
    public void resize(int columns, int rows) throws IOException {
        try {
            process.resize(columns, rows);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw (IOException) new InterruptedIOException("interrupted while setting a terminal's size").initCause(e);
        }
    }

    @Override
    public Optional<Integer> await(Duration timeout) throws InterruptedException {
        OptionalInt code = process.await(timeout);
        return code.isPresent() ? Optional.of(code.getAsInt()) : Optional.empty();
    }

    @Override
    public void close() {
        process.close();
    }
}
