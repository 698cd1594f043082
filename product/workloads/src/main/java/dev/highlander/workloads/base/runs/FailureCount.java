package dev.highlander.workloads.base.runs;

import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.RunHistory.Failures;
import dev.highlander.workloads.base.objects.Counters;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.Timestamps;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Counts the pods of a process that have failed in a row, for {@code maxRestarts}. The count is stored before a failed pod is replaced. Pure. */
public final class FailureCount {
    /** Running for this long without a failure resets the count, as in the kubelet. */
    private static final Duration STABLE = Duration.ofMinutes(10);

    private FailureCount() {}

    /** The stored count, with the failures that the pods of the spec with this fingerprint show. */
    public static Failures update(Failures stored, List<Pod> all, String fingerprint, Instant now) {
        List<PodFacts> pods = all.stream().map(PodFacts::new)
                .filter(pod -> pod.annotation(Marks.FINGERPRINT).equals(fingerprint)).toList();
        boolean unrecorded = stored.equals(Failures.EMPTY);
        // Versions up to 0.5.0 counted only in the pods' annotations.
        int annotated = unrecorded
                ? pods.stream().mapToInt(pod -> Counters.of(pod.pod()).failures()).max().orElse(0)
                : 0;
        Failures failures = stored.fingerprint().equals(fingerprint) && !unrecorded
                ? stored
                : new Failures(fingerprint, annotated, "", List.of());
        for (PodFacts pod : pods.stream().filter(FailureCount::hasFailed)
                .sorted(Comparator.comparing(pod -> end(pod, now))).toList()) {
            if (!isCounted(failures, pod.pod())) {
                failures = plus(failures, pod, end(pod, now), all);
            }
        }
        for (PodFacts pod : pods) {
            if (failures.count() > 0 && pod.running() && pod.ready() && wasStable(pod, failures, now)) {
                failures = reset(failures);
            }
        }
        return unrecorded && failures.count() == 0 ? stored : failures;
    }

    /** The count by one pod and its annotations alone. */
    public static int of(Pod pod) {
        return update(Failures.EMPTY, List.of(pod), new PodFacts(pod).annotation(Marks.FINGERPRINT), Instant.EPOCH)
                .count();
    }

    public static Failures reset(Failures failures) {
        return new Failures(failures.fingerprint(), 0, failures.time(), failures.pods());
    }

    public static boolean isCounted(Failures failures, Pod pod) {
        return failures.pods().contains(uid(pod));
    }

    /** Whether this is the pod that failed last. */
    public static boolean isLast(Failures failures, Pod pod) {
        return !failures.pods().isEmpty() && failures.pods().getLast().equals(uid(pod));
    }

    private static Failures plus(Failures failures, PodFacts failed, Instant time, List<Pod> present) {
        Stream<String> counted = present.stream().map(FailureCount::uid).filter(failures.pods()::contains);
        return new Failures(failures.fingerprint(), wasStable(failed, failures, time) ? 1 : failures.count() + 1,
                time.toString(),
                Stream.concat(counted, Stream.of(uid(failed.pod()))).toList());
    }

    /** A standby's container also runs while it waits for the lease, so the time counts from the last failure at the earliest. */
    private static boolean wasStable(PodFacts pod, Failures failures, Instant until) {
        return Attempts.current(pod.pod()).filter(attempt -> attempt.cause() != Attempt.Cause.StartFailed)
                .filter(attempt -> Stream.of(attempt.startedAt(), failures.time())
                        .noneMatch(since -> Timestamps.orEpoch(since).plus(STABLE).isAfter(until)))
                .isPresent();
    }

    private static boolean hasFailed(PodFacts pod) {
        return pod.finished() && !pod.interrupted() && !pod.completed();
    }

    private static Instant end(PodFacts pod, Instant now) {
        return Attempts.current(pod.pod()).flatMap(attempt -> Timestamps.parse(attempt.finishedAt())).orElse(now);
    }

    private static String uid(Pod pod) {
        return String.valueOf(pod.getMetadata().getUid());
    }
}
