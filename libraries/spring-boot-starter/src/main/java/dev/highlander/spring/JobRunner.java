package dev.highlander.spring;

import dev.highlander.ownership.LeaseStoreException;
import dev.highlander.ownership.OwnershipLostException;
import dev.highlander.ownership.Ownerships;
import dev.highlander.ownership.RunOutcome;
import dev.highlander.ownership.time.TimeSource;
import java.lang.reflect.UndeclaredThrowableException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicBoolean;
import org.aopalliance.intercept.MethodInvocation;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lets a call of a {@link RunOnce} method through if this replica is the first for its scheduled time. */
final class JobRunner {
    private static final Logger log = LoggerFactory.getLogger(JobRunner.class);

    private final Ownerships ownerships;
    private final LeaseNames names;
    private final List<RunListener> listeners;
    private final TimeSource time;
    private final InstantSource clock;

    JobRunner(Ownerships ownerships, LeaseNames names, List<RunListener> listeners, TimeSource time,
            InstantSource clock) {
        this.ownerships = ownerships;
        this.names = names;
        this.listeners = listeners;
        this.time = time;
        this.clock = clock;
    }

    void run(Job job, MethodInvocation call) throws Exception {
        Instant scheduled = job.timeOfCall(clock.instant());
        AtomicBoolean started = new AtomicBoolean();
        RunOutcome outcome;
        try {
            outcome = ownerships.runOnce(names.job(job.name()), scheduled, ownership -> {
                started.set(true);
                proceed(new ScheduledRun(job.name(), scheduled, ownership), call);
            });
        } catch (LeaseStoreException | OwnershipLostException e) {
            if (!started.get()) {
                listeners.forEach(listener -> listener.skipped(job.name(), "store_error"));
            }
            throw e;
        } catch (InterruptedException e) {
            if (started.get()) {
                throw e;
            }
            // The scheduler is shutting down, and the method may not declare the exception.
            Thread.currentThread().interrupt();
            log.info("job={} scheduled={} event=skipped reason=interrupted", job.name(), scheduled);
            return;
        }
        if (outcome != RunOutcome.RAN) {
            skipped(job, scheduled, outcome);
        }
    }

    private void proceed(ScheduledRun run, MethodInvocation call) throws Exception {
        ScheduledRun outer = ScheduledRun.replace(run);
        long began = time.nanos();
        boolean succeeded = false;
        try {
            call.proceed();
            succeeded = true;
        } catch (Exception | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new UndeclaredThrowableException(e);
        } finally {
            ScheduledRun.replace(outer);
            for (RunListener listener : listeners) {
                listener.ran(run.name(), succeeded, time.since(began));
            }
        }
    }

    private void skipped(Job job, Instant scheduled, RunOutcome outcome) {
        String reason = outcome.name().toLowerCase(Locale.ROOT);
        if (outcome == RunOutcome.OUTDATED) {
            log.warn(
                    "job={} scheduled={} event=skipped reason=\"a later time has been run; if this repeats, compare the"
                            + " replicas' clocks and time zones\"",
                    job.name(), scheduled);
        } else {
            log.debug("job={} scheduled={} event=skipped reason={}", job.name(), scheduled, reason);
        }
        listeners.forEach(listener -> listener.skipped(job.name(), reason));
    }
}
