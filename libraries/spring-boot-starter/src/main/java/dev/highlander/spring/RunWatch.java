package dev.highlander.spring;

import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports this replica's runs that take too long, and ends those that exceed their timeout. Thread-safe. */
final class RunWatch {
    private static final Logger log = LoggerFactory.getLogger(RunWatch.class);
    private static final Duration SHORTEST_DEFAULT = Duration.ofSeconds(30);
    private static final Duration LONGEST_SILENCE = Duration.ofHours(1);

    private final TimeSource time;
    private final List<RunListener> listeners;
    /** Guarded by this, like the state of each run. */
    private final List<Watched> overdue = new ArrayList<>();

    RunWatch(TimeSource time, List<RunListener> listeners) {
        this.time = time;
        this.listeners = listeners;
    }

    /** Watches the run on this thread until the result is closed. */
    synchronized Watched begin(Job job, ScheduledRun run) {
        Watched watched = new Watched(run);
        Optional.ofNullable(job.limits().warnAfter())
                .or(() -> job.next(run.scheduledTime()).map(next -> Duration.between(run.scheduledTime(), next))
                        .map(gap -> gap.compareTo(SHORTEST_DEFAULT) < 0 ? SHORTEST_DEFAULT : gap))
                .ifPresent(watched::warnAfter);
        Duration timeout = job.limits().timeout();
        if (timeout != null) {
            watched.limit = time.after(timeout, watched::timeOut);
        }
        publish(job.name());
        return watched;
    }

    /** For how long each job with an overdue run has been running. */
    synchronized Map<String, Duration> overdue() {
        Map<String, Duration> running = new TreeMap<>();
        overdue.forEach(each -> running.putIfAbsent(each.run.name(), time.since(each.began)));
        return running;
    }

    private void publish(String job) {
        int count = (int) overdue.stream().filter(each -> each.run.name().equals(job)).count();
        listeners.forEach(listener -> listener.overdue(job, count));
    }

    /** One run. */
    final class Watched implements AutoCloseable {
        private final ScheduledRun run;
        private final Thread thread = Thread.currentThread();
        private final long began = time.nanos();
        private TimeSource.Cancellable warning = () -> {};
        private TimeSource.Cancellable limit = () -> {};
        private boolean ended;
        private volatile boolean timedOut;

        private Watched(ScheduledRun run) {
            this.run = run;
        }

        boolean hasTimedOut() {
            return timedOut;
        }

        Duration elapsed() {
            return time.since(began);
        }

        @Override
        public void close() {
            synchronized (RunWatch.this) {
                ended = true;
                warning.cancel();
                limit.cancel();
                if (overdue.remove(this)) {
                    publish(run.name());
                }
            }
        }

        /** Repeats the warning each time the run's age has doubled. */
        private void warnAfter(Duration delay) {
            warning = time.after(delay, () -> {
                synchronized (RunWatch.this) {
                    if (!markOverdue()) {
                        return;
                    }
                    warnAfter(elapsed().compareTo(LONGEST_SILENCE) < 0 ? elapsed() : LONGEST_SILENCE);
                }
                log.warn("job={} scheduled={} epoch={} event=overdue running={}", run.name(), run.scheduledTime(),
                        run.epoch(), elapsed(), stack());
            });
        }

        private void timeOut() {
            synchronized (RunWatch.this) {
                if (!markOverdue()) {
                    return;
                }
                timedOut = true;
            }
            Throwable stack = stack();
            run.ownership().resign();
            log.error("job={} scheduled={} epoch={} event=timed-out running={}", run.name(), run.scheduledTime(),
                    run.epoch(), elapsed(), stack);
        }

        /** False if the run has ended. */
        private boolean markOverdue() {
            if (!ended && !overdue.contains(this)) {
                overdue.add(this);
                publish(run.name());
            }
            return !ended;
        }

        private Throwable stack() {
            Throwable stack = new Throwable("thread " + thread.getName() + " is here");
            stack.setStackTrace(thread.getStackTrace());
            return stack;
        }
    }
}
