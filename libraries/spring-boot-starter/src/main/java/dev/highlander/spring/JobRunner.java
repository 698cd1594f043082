package dev.highlander.spring;

import dev.highlander.ownership.ExclusiveTask;
import dev.highlander.ownership.LeaseManager;
import dev.highlander.ownership.LeaseStoreException;
import dev.highlander.ownership.Ownership;
import dev.highlander.ownership.OwnershipLostException;
import dev.highlander.ownership.RunOutcome;
import dev.highlander.ownership.internal.RunAbandonedException;
import dev.highlander.ownership.internal.RunFailure;
import dev.highlander.ownership.time.TimeSource;
import java.lang.reflect.UndeclaredThrowableException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.scheduling.support.ScheduledMethodRunnable;

/**
 * Handles a call of a {@link RunOnce} method. It runs the method if this replica is the first to claim the scheduled
 * time, and otherwise skips it.
 */
final class JobRunner {
    private static final Logger log = LoggerFactory.getLogger(JobRunner.class);
    private static final Duration DIRECT_CALL_RETRY = Duration.ofMillis(20);
    /** The record of when the latest run of a job with a {@code fixedDelay} ended, in milliseconds by its replica's clock. */
    private static final String ENDED_AT = "ended-at";

    /** Calls a job's method through its proxy. */
    interface ProxyCall {
        void run() throws ReflectiveOperationException;
    }

    private final LeaseManager leases;
    private final LeaseNames names;
    private final Backlog backlog;
    private final RunWatch watch;
    private final BlockedJobs blocked;
    private final boolean alwaysRunDirectCalls;
    private final List<RunListener> listeners;
    private final TimeSource time;
    private final InstantSource clock;
    /** Whether this thread is making up missed times. */
    private final ThreadLocal<Boolean> catchingUp;
    private volatile boolean stopping;

    JobRunner(Backlog backlog, RunWatch watch, BlockedJobs blocked, boolean alwaysRunDirectCalls,
            List<RunListener> listeners,
            TimeSource time,
            InstantSource clock) {
        this.leases = backlog.leases();
        this.names = backlog.records().names();
        this.watch = watch;
        this.blocked = blocked;
        this.backlog = backlog;
        this.alwaysRunDirectCalls = alwaysRunDirectCalls;
        this.listeners = listeners;
        this.time = time;
        this.clock = clock;
        this.catchingUp = ThreadLocal.withInitial(() -> false);
    }

    void run(Job job, ProxyMethodInvocation invocation) throws Throwable {
        Call call = new Call(job, invocation);
        try {
            if (catchingUp.get() && ScheduledRun.find().isEmpty()) {
                call.runBacklog(clock.instant());
            } else if (alwaysRunDirectCalls && isDirectCall()) {
                call.runNow();
            } else {
                call.runScheduled(job.timeOfCall(clock.instant()));
            }
        } catch (RunAbandonedException e) {
            log.info("job={} event=abandoned reason=shutdown", job.name());
            if (e.getCause() != null) {
                throw e.getCause();
            }
        } catch (LeaseStoreException | OwnershipLostException e) {
            if (!call.inMethod) {
                blocked.block(job, String.valueOf(e.getMessage()));
                listeners.forEach(listener -> listener.skipped(job.name(), "store_error"));
            }
            throw e;
        } catch (InterruptedException e) {
            if (call.inMethod) {
                throw e;
            }
            // The scheduler is shutting down, and the method may not declare the exception.
            Thread.currentThread().interrupt();
            log.info("job={} event=skipped reason=interrupted", job.name());
        }
    }

    /** Runs the missed and abandoned times of an at-least-once job, if there are any. */
    void catchUp(Job job, ProxyCall call) throws InterruptedException, ReflectiveOperationException {
        // The backlog is read for a disabled job too, which records that as a change of its schedule.
        if (backlog.of(job, clock.instant()).times().isEmpty() || job.isDisabled()) {
            return;
        }
        catchingUp.set(true);
        try {
            call.run();
        } finally {
            catchingUp.remove();
        }
    }

    /** While the application is stopping, an at-least-once run that fails or is interrupted counts as abandoned. */
    void setStopping(boolean value) {
        stopping = value;
    }

    /** Spring does not tell a method who calls it. */
    private static boolean isDirectCall() {
        return ScheduledRun.find().isPresent() || StackWalker.getInstance().walk(
                frames -> frames
                        .noneMatch(frame -> frame.getClassName().equals(ScheduledMethodRunnable.class.getName())));
    }

    /** One call of a method, which may run it for several times. */
    private final class Call {
        private final Job job;
        private final String lease;
        private final ProxyMethodInvocation invocation;
        /** Stays true if the method throws, so that its exception is not taken for the store's. */
        boolean inMethod;

        Call(Job job, ProxyMethodInvocation invocation) {
            this.job = job;
            this.lease = names.job(job.name());
            this.invocation = invocation;
        }

        void runScheduled(Instant scheduled) throws Exception {
            if (job.atLeastOnce() && !runBacklog(scheduled.minusMillis(1))) {
                skipped(scheduled, RunOutcome.BUSY);
                return;
            }
            if (skipsForDelay(scheduled)) {
                return;
            }
            ExclusiveTask<Exception> task = ownership -> {
                // Another replica's run may have ended since the first look.
                if (!skipsForDelay(scheduled)) {
                    proceed(scheduled, ownership);
                }
            };
            RunOutcome outcome = job.atLeastOnce()
                    ? leases.runAtLeastOnce(lease, scheduled, job.limits().maxCrashes(), task)
                    : leases.runOnce(lease, scheduled, task);
            if (outcome != RunOutcome.RAN) {
                skipped(scheduled, outcome);
            }
        }

        /** Returns false if it had to stop because a run is in progress, or the application is stopping. */
        boolean runBacklog(Instant until) throws Exception {
            Backlog.Due due = backlog.of(job, until);
            for (Instant scheduled : due.times()) {
                if (stopping) {
                    return false;
                }
                RunOutcome outcome = leases.runAtLeastOnce(lease, scheduled, job.limits().maxCrashes(), ownership -> {
                    if (due.truncated() && scheduled.equals(due.times().get(due.times().size() - backlog.limit()))) {
                        log.warn("job={} before={} event=missed-times-dropped reason=\"more than"
                                + " highlander.jobs.catch-up-limit ({})\"", job.name(), scheduled, backlog.limit());
                    }
                    log.info("job={} scheduled={} epoch={} event=catching-up", job.name(), scheduled,
                            ownership.epoch());
                    proceed(scheduled, ownership);
                });
                if (outcome == RunOutcome.GAVE_UP) {
                    skipped(scheduled, outcome);
                }
                // The next time must not overtake one that has not ended.
                if (outcome == RunOutcome.BUSY || !backlog.of(job, scheduled).times().isEmpty()) {
                    return false;
                }
            }
            return true;
        }

        /** Takes the job's lease, but neither reads nor records a scheduled time. */
        void runNow() throws Exception {
            while (!leases.tryRun(lease, ownership -> proceed(clock.instant(), ownership))) {
                if (ScheduledRun.find().filter(run -> run.name().equals(job.name())).isPresent()) {
                    throw new IllegalStateException("job " + job.name() + " calls itself, and would wait for ever");
                }
                CountDownLatch waited = new CountDownLatch(1);
                time.after(DIRECT_CALL_RETRY, waited::countDown);
                waited.await();
            }
        }

        /** A hundredth of the delay is allowed for the difference between the scheduler's clock and the wall clock. */
        private boolean skipsForDelay(Instant scheduled) throws InterruptedException {
            Optional<Duration> delay = job.delay();
            if (delay.isEmpty()
                    || backlog.records().read(job, ENDED_AT) + delay.get().toMillis() * 99 / 100 <= clock.millis()) {
                return false;
            }
            skipped(scheduled, "delay");
            return true;
        }

        private void proceed(Instant scheduled, Ownership ownership) throws Exception {
            ScheduledRun run = new ScheduledRun(job.name(), scheduled, ownership);
            RunWatch.Watched watched = watch.begin(job, run);
            ScheduledRun outer = ScheduledRun.replace(run);
            inMethod = true;
            try (watched) {
                invocation.invocableClone().proceed();
                inMethod = false;
                blocked.unblock(job);
            } catch (Exception | Error e) {
                if (stopping && job.atLeastOnce()) {
                    throw new RunAbandonedException(e);
                }
                if (job.atLeastOnce() && RunFailure.of(e).isConnectionLoss()) {
                    blocked.block(job, "the run for " + scheduled + " lost its SQL connection, and is to be repeated");
                } else {
                    blocked.unblock(job);
                }
                throw e;
            } catch (Throwable e) {
                throw new UndeclaredThrowableException(e);
            } finally {
                ScheduledRun.replace(outer);
                if (job.delay().isPresent()) {
                    backlog.records().raiseInBackground(job, ENDED_AT, clock.millis());
                }
                String outcome = inMethod ? "failure" : "success";
                if (watched.hasTimedOut()) {
                    outcome = "timeout";
                } else if (ownership.remaining().isZero()) {
                    outcome = "lost";
                    log.warn("job={} scheduled={} epoch={} event=lease-lost-during-run", job.name(), scheduled,
                            ownership.epoch());
                }
                for (RunListener listener : listeners) {
                    listener.ran(job.name(), outcome, watched.elapsed());
                }
            }
            if (stopping && catchingUp.get() && outer == null) {
                // The method may have swallowed the interrupt that stops its thread, and returned early.
                throw new RunAbandonedException(null);
            }
        }

        private void skipped(Instant scheduled, RunOutcome outcome) {
            if (outcome != RunOutcome.BUSY) {
                blocked.unblock(job);
            }
            skipped(scheduled, outcome.name().toLowerCase(Locale.ROOT));
        }

        private void skipped(Instant scheduled, String reason) {
            if (reason.equals("outdated")) {
                log.warn(
                        "job={} scheduled={} event=skipped reason=\"a later time has been run; if this repeats, compare the"
                                + " replicas' clocks and time zones\"",
                        job.name(), scheduled);
            } else if (!catchingUp.get() && isDirectCall()) {
                log.info("job={} scheduled={} event=skipped reason={} hint=\"in tests, set"
                        + " highlander.jobs.always-run-direct-calls=true\"", job.name(), scheduled, reason);
            } else {
                log.debug("job={} scheduled={} event=skipped reason={}", job.name(), scheduled, reason);
            }
            listeners.forEach(listener -> listener.skipped(job.name(), reason));
        }
    }
}
