package dev.highlander.app.cli;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.MissingPermission;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a task repeatedly on a virtual thread, with a pause between runs. A failure is logged once, and does not stop
 * later runs.
 */
public final class Periodic implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Periodic.class);

    private final String name;
    private final Duration pause;
    private final TimeSource time;
    private final Runnable task;
    // Guarded by this.
    private TimeSource.@Nullable Cancellable timer;
    private boolean closed;
    private String lastFailure = "";

    private Periodic(String name, Duration pause, TimeSource time, Runnable task) {
        this.name = name;
        this.pause = pause;
        this.time = time;
        this.task = task;
    }

    /** The first run is after one pause. */
    public static Periodic start(String name, Duration pause, TimeSource time, Runnable task) {
        Periodic periodic = new Periodic(name, pause, time, task);
        periodic.schedule(pause);
        return periodic;
    }

    /** The same with a first run at once. */
    public static Periodic startNow(String name, Duration pause, TimeSource time, Runnable task) {
        Periodic periodic = new Periodic(name, pause, time, task);
        periodic.schedule(Duration.ZERO);
        return periodic;
    }

    /** Like {@link #start}, until the task returns true. */
    public static Periodic until(String name, Duration pause, TimeSource time, BooleanSupplier task) {
        CompletableFuture<Periodic> self = new CompletableFuture<>();
        self.complete(start(name, pause, time, () -> {
            if (task.getAsBoolean()) {
                self.join().close();
            }
        }));
        return self.join();
    }

    private synchronized void schedule(Duration delay) {
        if (!closed) {
            // The time source's own thread must not wait for a disk or a server.
            timer = time.after(delay, () -> Thread.ofVirtual().name(name).start(this::run));
        }
    }

    private void run() {
        try {
            task.run();
            boolean _ = isNew("");
        } catch (KubernetesClientException e) {
            String reason = MissingPermission.explain(String.valueOf(e.getMessage()));
            if (isNew(reason)) {
                LOG.warn("task={} failed and is retried: {}", name, reason);
            }
        } catch (RuntimeException e) {
            if (isNew(e.toString())) {
                LOG.error("task={} failed and is retried", name, e);
            }
        } finally {
            schedule(pause);
        }
    }

    private synchronized boolean isNew(String failure) {
        boolean differs = !failure.equals(lastFailure);
        lastFailure = failure;
        return differs && !closed;
    }

    /** Starts no further run; does not wait for one that is in flight. */
    @Override
    public synchronized void close() {
        closed = true;
        if (timer != null) {
            timer.cancel();
        }
    }
}
