package dev.highlander.controlplane.node.runtime.process;

import dev.highlander.controlplane.node.runtime.Execution;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;

/** A command that runs in a container as our child process. */
final class ProcessExecution implements Execution {
    private final Process process;
    private final boolean terminal;

    ProcessExecution(Process process, boolean terminal) {
        this.process = process;
        this.terminal = terminal;
    }

    @Override
    public OutputStream input() {
        return process.getOutputStream();
    }

    @Override
    public InputStream output() {
        return process.getInputStream();
    }

    @Override
    public InputStream error() {
        return process.getErrorStream();
    }

    @Override
    public OptionalInt await(Duration timeout) throws InterruptedException {
        return process.waitFor(timeout.toNanos(), TimeUnit.NANOSECONDS)
                ? OptionalInt.of(process.exitValue())
                : OptionalInt.empty();
    }

    @Override
    public void resize(int columns, int rows) throws IOException, InterruptedException {
        if (terminal) {
            TerminalDevice.resize(process.toHandle(), columns, rows);
        }
    }

    @Override
    public void close() {
        // Descendants can only be listed while their parent is alive, and the listing reads all of /proc.
        List<ProcessHandle> tree = process.isAlive() ? process.descendants().toList() : List.of();
        process.destroyForcibly();
        tree.forEach(ProcessHandle::destroyForcibly);
    }
}
