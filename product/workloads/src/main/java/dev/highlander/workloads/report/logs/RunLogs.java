package dev.highlander.workloads.report.logs;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.RecordedRun;
import dev.highlander.workloads.base.api.OrderRefusedException;
import dev.highlander.workloads.cron.history.RunStore;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/** Finds the attempt of a cron job whose log is asked for, and the output that was kept of it. Every method waits for the API server. */
public record RunLogs(RunStore store, WorkloadKey key) {
    private static final Duration POLL = Duration.ofMillis(200);
    private static final int MAX_POLLS = 25;

    /** The last attempt, of any pod or of the named one; with {@code failed}, the last that has ended without success. */
    public Optional<Attempt> last(Optional<String> pod, boolean failed) {
        return store.list(key).stream().flatMap(run -> run.attempts().stream())
                .filter(attempt -> pod.map(attempt.pod()::equals).orElse(true)
                        && (!failed || attempt.result().isFailure()))
                .toList().reversed().stream().findFirst();
    }

    /** The attempt of a run with this number, from 1, or else its last. An empty name means the last run. */
    public Attempt find(String name, Optional<Integer> number) {
        RecordedRun run = store.list(key).reversed().stream().filter(each -> name.isEmpty() || each.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new OrderRefusedException(
                        key + (" has no run " + name).stripTrailing() + "; `highlander runs " + key.name()
                                + "` lists its runs"));
        int wanted = number.orElse(Math.max(1, run.attemptCount()));
        if (wanted < 1 || wanted > run.attemptCount()) {
            throw new OrderRefusedException(
                    "run " + run.name() + " has no attempt " + wanted + "; it has made " + run.attemptCount());
        }
        int index = run.attempts().size() - 1 - (run.attemptCount() - wanted);
        if (index < 0) {
            throw new OrderRefusedException("the output of attempt " + wanted + " of run " + run.name()
                    + " is unavailable: it is too old, or no controller saw its pod");
        }
        return run.attempts().get(index);
    }

    /** Polls while the leader, which may be another process, has yet to store an attempt that has just ended. */
    String keptOutput(Attempt attempt) {
        if (!attempt.output().isEmpty()) {
            return attempt.output();
        }
        for (int i = 0; i < MAX_POLLS && store.isBehind(key); i++) {
            LockSupport.parkNanos(POLL.toNanos());
        }
        return store.list(key).stream().flatMap(run -> run.attempts().stream())
                .filter(each -> each.id().equals(attempt.id()) && !each.output().isEmpty())
                .map(Attempt::output).findFirst()
                .orElseThrow(() -> new OrderRefusedException("pod " + attempt.pod()
                        + " is gone, and its output is unavailable: "
                        + (store.isBehind(key)
                                ? "no leader has stored it yet"
                                : "the history keeps that of the last five failures and the last success")));
    }
}
