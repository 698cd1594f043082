package dev.highlander.bench.election.server;

import dev.highlander.bench.election.Child;
import dev.highlander.bench.election.ElectionException;
import dev.highlander.bench.election.Waiting;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A server process that can be stopped and restarted with the same data directory. */
final class ServerProcess implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final String name;
    private final TemporaryFolder folder;
    private final List<String> line;
    private final Child.Signal gracefully;
    private final Probe answers;
    private final TimeSource time;
    private @Nullable Child child;

    /** A readiness probe. */
    @FunctionalInterface
    interface Probe {
        boolean answers() throws IOException, InterruptedException;
    }

    /**
     * Prepares a server without starting it.
     *
     * @param name its name in messages
     * @param folder its data directory, which is deleted on close
     * @param line its command line
     * @param gracefully the signal for a graceful shutdown
     * @param answers the readiness probe; an {@link IOException} means not ready
     */
    ServerProcess(String name, TemporaryFolder folder, List<String> line, Child.Signal gracefully, Probe answers,
            TimeSource time) {
        this.name = name;
        this.folder = folder;
        this.line = List.copyOf(line);
        this.gracefully = gracefully;
        this.answers = answers;
        this.time = time;
    }

    void start() throws ElectionException, IOException, InterruptedException {
        Child started = Child.start(name, line, folder.path().resolve("server.log"));
        child = started;
        boolean ready = Waiting.until(time, TIMEOUT, () -> {
            if (!started.isAlive()) {
                throw new ElectionException(name + " has ended" + started.lastWords(), null);
            }
            try {
                return answers.answers();
            } catch (IOException e) {
                return false;
            }
        });
        if (!ready) {
            throw new ElectionException(
                    name + " does not answer after " + TIMEOUT.toSeconds() + " s" + started.lastWords(), null);
        }
    }

    void stop(boolean abruptly) throws ElectionException, IOException, InterruptedException {
        Child running = child();
        if (!abruptly) {
            running.signal(gracefully);
            if (!running.awaitEnd(TIMEOUT)) {
                throw new ElectionException(name + " does not end on SIG" + gracefully + running.lastWords(), null);
            }
        }
        running.close();
    }

    Child child() {
        if (child == null) {
            throw new IllegalStateException(name + " has not been started");
        }
        return child;
    }

    Path folder() {
        return folder.path();
    }

    /**
     * Simulates a full disk by limiting the file size with {@code prlimit}, which needs no privileges for a child
     * process.
     */
    void limitFiles() throws NotAvailableException, IOException, InterruptedException {
        prlimit("1:");
    }

    /** Removes the file size limit. */
    void unlimitFiles() throws NotAvailableException, IOException, InterruptedException {
        prlimit("unlimited:");
    }

    /** Checks that {@code prlimit} is installed. */
    void requireLimits() throws NotAvailableException {
        if (Programs.find("prlimit").isEmpty()) {
            throw new NotAvailableException("no prlimit on the PATH; install the package util-linux");
        }
    }

    private void prlimit(String soft) throws NotAvailableException, IOException, InterruptedException {
        requireLimits();
        Programs.run(List.of("prlimit", "--pid", Long.toString(child().pid()), "--fsize=" + soft));
    }

    @Override
    public void close() {
        if (child != null) {
            child.close();
        }
        folder.close();
    }
}
