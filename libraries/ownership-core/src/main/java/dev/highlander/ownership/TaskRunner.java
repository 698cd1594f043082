package dev.highlander.ownership;

import dev.highlander.ownership.internal.LeaderThread;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Implements {@link Elector#runWhileOwner}. It starts the task on its own thread when the lease is gained. When the
 * lease is lost, it interrupts the task and waits for it to end.
 */
final class TaskRunner implements OwnershipListener {
    private final OwnedTask task;
    private final Logger log;
    private final CompletableFuture<Elector> elector = new CompletableFuture<>();
    /** Only touched by the announcer, one call at a time. */
    private @Nullable LeaderThread thread;

    TaskRunner(OwnedTask task, Logger log) {
        this.task = task;
        this.log = log;
    }

    void attach(Elector started) {
        elector.complete(started);
    }

    @Override
    public void gained(Ownership ownership) {
        thread = LeaderThread.start(ownership, () -> run(ownership));
    }

    @Override
    public void lost(Ownership ownership, Loss loss) {
        if (thread != null) {
            thread.stop(log);
            thread = null;
        }
    }

    /** Runs the task on its thread, and handles each way in which it can end. */
    private void run(Ownership ownership) {
        ownership.setInterrupt(Thread.currentThread()::interrupt);
        try {
            // The gain may have been announced late.
            ownership.require(Duration.ZERO);
            task.run(ownership);
            // A task that returns because it was told to stop has not finished its work.
            if (ownership.isHeld() && !Thread.currentThread().isInterrupted()) {
                elector.join().stop();
            }
        } catch (InterruptedException e) {
            log.debug("lease={} epoch={} event=task-interrupted", ownership.lease(), ownership.epoch());
        } catch (OwnershipLostException e) {
            log.info("lease={} epoch={} event=task-refused reason={}", ownership.lease(), ownership.epoch(),
                    e.getMessage());
        } catch (StaleEpochException e) {
            log.warn("lease={} epoch={} event=task-refused reason={}", ownership.lease(), ownership.epoch(),
                    e.getMessage());
            ownership.markFenced(e);
        } catch (Exception | Error e) {
            log.error("lease={} epoch={} event=task-failed", ownership.lease(), ownership.epoch(), e);
        } finally {
            ownership.resign();
        }
    }
}
