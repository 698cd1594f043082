package dev.highlander.ownership;

import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * Logs an elector's events and passes them to its listener, in order and one call at a time. If the listener throws an
 * exception, it is logged and later events are still delivered.
 */
final class Announcer {
    private final ElectorConfig config;
    private final OwnershipListener listener;
    private final Logger log;
    private final SerialQueue queue;
    /** The log level of routine events. */
    private final Level routine;

    Announcer(ElectorConfig config, OwnershipListener listener, ElectorContext context, Level routine) {
        this.routine = routine;
        this.config = config;
        this.listener = listener;
        this.log = context.log();
        this.queue = new SerialQueue(context.listenerExecutor(), context.time(), failure -> context.log()
                .error("lease={} holder={} event=no-thread-for-listener", config.lease(), config.holder(), failure));
    }

    void started() {
        log.atLevel(routine).log("lease={} holder={} event=candidate ttl={} renewal={} priority={}", config.lease(),
                config.holder(),
                config.ttl(), config.renewal(), config.priority());
    }

    void stopped() {
        log.atLevel(routine).log("lease={} holder={} event=stopped", config.lease(), config.holder());
    }

    void gained(Ownership gained) {
        log.atLevel(routine).log("lease={} holder={} epoch={} event=gained", config.lease(), gained.holder(),
                gained.epoch());
        announce("gained", () -> listener.gained(gained));
        if (queue.isStalled()) {
            // No work can start here, so another process is to try.
            gained.resign();
        }
    }

    /** Notifies the listener of a loss, and runs {@code afterwards} once the listener has returned. */
    void lost(Ownership lost, Loss loss, Runnable afterwards) {
        log.atLevel(loss.planned() ? routine : Level.INFO).log("lease={} holder={} epoch={} event=lost reason={}",
                config.lease(), lost.holder(), lost.epoch(), loss);
        announce("lost", () -> listener.lost(lost, loss));
        announce("lost-told", afterwards);
        if (queue.isStalled()) {
            // Only as a last resort: interrupting a thread in file I/O blocks until that I/O has ended.
            lost.interruptTask();
        }
    }

    void degraded(Ownership held, String reason) {
        log.warn("lease={} holder={} epoch={} event=degraded remaining={} reason={}", config.lease(), held.holder(),
                held.epoch(), held.remaining(), reason);
        announce("degraded", () -> listener.degraded(held, reason));
    }

    void troubled(ElectorState state, String reason) {
        log.warn("lease={} holder={} event=request-failed state={} reason={}", config.lease(), config.holder(), state,
                reason);
    }

    void recovered(Ownership held) {
        log.info("lease={} holder={} epoch={} event=recovered", config.lease(), held.holder(), held.epoch());
        announce("recovered", () -> listener.recovered(held));
    }

    void regressed(EpochRegression regression) {
        log.error("event=epoch-regression {}", regression.message());
        announce("regressed", () -> listener.regressed(regression));
    }

    /** Runs a task and logs any failure, so that later tasks still run. */
    void guarded(String what, Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            // Errors too: a listener whose class can't be loaded must not leave an owner that nobody can stop.
            log.error("lease={} holder={} event={}-failed", config.lease(), config.holder(), what, e);
        }
    }

    private void announce(String what, Runnable call) {
        queue.add(() -> guarded(what, call));
    }
}
