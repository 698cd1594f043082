package dev.highlander.workloads.cron.rules;

import dev.highlander.resources.custom.Attempt;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Timestamps;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What a run passes on from one of its Jobs to the next. It is stored as one annotation for each component, which
 * leaders of earlier versions read too.
 *
 * @param previousJob the uid of the Job that this one repeats; empty in a run's first Job, as are all others
 * @param name the name of the run's first Job
 * @param waitingSince when the run began to wait, if none of its earlier Jobs was admitted
 * @param startedAt otherwise, when the first was admitted
 * @param attempts how many attempts the earlier Jobs have made
 * @param attemptIds the last of those
 * @param notBefore when the pause of {@code retryDelay} ends
 */
record RunState(String previousJob, String name, @Nullable Instant waitingSince, @Nullable Instant startedAt,
        int attempts, List<String> attemptIds, @Nullable Instant notBefore) {
    static final String PREVIOUS_JOB = "highlander.plexobject.io/retry-of";
    private static final String NAME = "highlander.plexobject.io/run";
    private static final String WAITING_SINCE = "highlander.plexobject.io/waiting-since";
    private static final String STARTED_AT = "highlander.plexobject.io/run-started";
    private static final String ATTEMPTS = "highlander.plexobject.io/attempt";
    private static final String ATTEMPT_IDS = "highlander.plexobject.io/inherited-attempts";
    private static final String NOT_BEFORE = "highlander.plexobject.io/not-before";
    private static final Pattern COUNT = Pattern.compile("[0-9]{1,9}");
    private static final RunState FIRST_JOB = new RunState("", "", null, null, 0, List.of(), null);

    static RunState of(Job job) {
        MarkedObject stored = new MarkedObject(job);
        if (stored.annotation(PREVIOUS_JOB).isEmpty()) {
            return FIRST_JOB;
        }
        return new RunState(stored.annotation(PREVIOUS_JOB), stored.annotation(NAME), time(stored, WAITING_SINCE),
                time(stored, STARTED_AT), parseCount(stored.annotation(ATTEMPTS)),
                List.of(stored.annotation(ATTEMPT_IDS).split(",", -1)), time(stored, NOT_BEFORE));
    }

    /** The state of the Job that follows {@code old}. */
    static RunState after(Run old, Instant now) {
        RunOutcome outcome = old.outcome();
        boolean waits = old.held() && !old.isRetry();
        return new RunState(old.uid(), old.runName(), waits ? old.runStartedAt() : null,
                waits ? null : old.runStartedAt(), outcome.attemptCount(),
                outcome.attempts().stream().map(Attempt::id).toList(), RetryDelayRules.endOfPause(old, now));
    }

    /** Whether an earlier Job of the run was admitted. */
    boolean isRetry() {
        return !previousJob.isEmpty() && waitingSince == null;
    }

    Map<String, String> annotations() {
        Map<String, String> annotations = new TreeMap<>(Map.of(PREVIOUS_JOB, previousJob, NAME, name,
                WAITING_SINCE, Objects.toString(waitingSince, ""), STARTED_AT, Objects.toString(startedAt, ""),
                ATTEMPTS, Integer.toString(attempts), ATTEMPT_IDS, String.join(",", attemptIds),
                NOT_BEFORE, Objects.toString(notBefore, "")));
        annotations.values().removeIf(String::isEmpty);
        return annotations;
    }

    /** 0 for an annotation that is missing or was edited. */
    static int parseCount(String annotation) {
        return COUNT.matcher(annotation).matches() ? Integer.parseInt(annotation) : 0;
    }

    private static @Nullable Instant time(MarkedObject stored, String annotation) {
        return Timestamps.parse(stored.annotation(annotation)).orElse(null);
    }
}
