package dev.highlander.workloads.base.runs;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.host.StartFailure;
import dev.highlander.resources.custom.Attempt;
import dev.highlander.workloads.base.objects.Timestamps;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Probe;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Adds to a pod's status what only its Warning events tell: that a probe or hook has killed its program, or that it was evicted. Pure. */
public record PodEvents(Pod pod, List<Event> events) {
    public static final String UNHEALTHY = "Unhealthy";
    public static final String EVICTED = "Evicted";
    public static final String HOOK_FAILED = "FailedPostStartHook";

    private static final String LIVENESS_FAILED = "Liveness probe failed";
    private static final String STARTUP_FAILED = "Startup probe failed";
    private static final Set<Integer> KILLED = Set.of(137, 143);
    private static final int LONGEST_MESSAGE = 300;

    /** The pod, or a copy with those reasons. */
    public Pod explained() {
        PodFacts facts = new PodFacts(pod);
        if (events.isEmpty() || !(facts.ended() || facts.lastEnd().isPresent())) {
            return pod;
        }
        Pod copy = new PodBuilder(pod).build();
        // After an eviction for local storage the kubelet may report no reason, and the phase Succeeded if the program exits with 0 on SIGTERM.
        latest(EVICTED, _ -> facts.finished()).ifPresent(event -> {
            copy.getStatus().setReason(EVICTED);
            copy.getStatus().setMessage(message(event));
        });
        new PodFacts(copy).lastEnd().filter(end -> !"OOMKilled".equals(end.getReason()))
                .ifPresent(end -> latest(UNHEALTHY, event -> hasCaused(event, end)).ifPresent(event -> {
                    end.setReason(ExitRules.PROBE_FAILED);
                    end.setMessage(message(event));
                }));
        explainFailedHook(new PodFacts(copy));
        return copy;
    }

    /** Times have whole seconds, so an event at the start of a restarted container may be about the one before. */
    private void explainFailedHook(PodFacts copy) {
        ContainerStateTerminated end = copy.lastEnd().orElse(null);
        if (end == null || requireNonNullElse(end.getMessage(), "").startsWith(StartFailure.HOOK)) {
            return;
        }
        Instant earliest = Timestamps.orEpoch(end.getStartedAt()).plusSeconds(copy.restartsInPlace() > 0 ? 1 : 0);
        Instant exit = Timestamps.orEpoch(end.getFinishedAt());
        if (latest(HOOK_FAILED, event -> isAboutMain(event) && !last(event).isBefore(earliest)
                && !first(event).isAfter(exit)).isPresent()) {
            end.setMessage(StartFailure.HOOK);
        }
    }

    /** Whether an attempt has a cause that is known from events, which can arrive after its exit. */
    public static boolean explains(Attempt attempt) {
        return attempt.cause() == Attempt.Cause.Probe || attempt.cause() == Attempt.Cause.Evicted;
    }

    /** The last failure of any probe. */
    public Optional<String> probeFailure() {
        return latest(UNHEALTHY, _ -> true).map(PodEvents::message);
    }

    /** Only failed probes count. A kubelet also reports one that has "errored", as when its container has just exited, but ignores that. */
    private boolean hasCaused(Event event, ContainerStateTerminated end) {
        boolean liveness = message(event).startsWith(LIVENESS_FAILED);
        String kind = liveness ? LIVENESS_FAILED : STARTUP_FAILED;
        String main = new PodFacts(pod).mainName();
        if (!message(event).startsWith(kind) || !isAboutMain(event)
                || last(event).isBefore(Timestamps.orEpoch(end.getStartedAt()))
                || first(event).isAfter(Timestamps.orEpoch(end.getFinishedAt()))) {
            return false;
        }
        return pod.getSpec().getContainers().stream().filter(container -> main.equals(container.getName()))
                .flatMap(container -> Stream
                        .ofNullable(liveness ? container.getLivenessProbe() : container.getStartupProbe()))
                .anyMatch(probe -> reachedThreshold(event, kind, probe, end));
    }

    /**
     * If SIGKILL or SIGTERM has ended the program, the number of failures decides. A program that handles SIGTERM exits with a code of its own, even 0. The
     * probe must then also have failed without a gap or up to the exit, so that occasional failures do not turn a success into a failure.
     */
    private boolean reachedThreshold(Event event, String kind, Probe probe, ContainerStateTerminated end) {
        List<Event> alike = events.stream()
                .filter(other -> message(other).startsWith(kind) && Objects
                        .equals(other.getInvolvedObject().getFieldPath(), event.getInvolvedObject().getFieldPath()))
                .toList();
        long failures = alike.stream().mapToLong(each -> requireNonNullElse(each.getCount(), 1)).sum();
        int threshold = requireNonNullElse(probe.getFailureThreshold(), 3);
        if (KILLED.contains(ContainerStates.code(end))) {
            return failures + 1 >= threshold; // The last event may arrive after the exit.
        }
        long period = Math.max(requireNonNullElse(probe.getPeriodSeconds(), 10),
                requireNonNullElse(probe.getTimeoutSeconds(), 1));
        Instant since = Collections.min(alike.stream().map(PodEvents::first).toList());
        boolean withoutGap = alike.stream().allMatch(each -> last(each).isBefore(since.plusSeconds(failures * period)));
        return failures >= threshold
                && (withoutGap || !last(event).plusSeconds(2).isBefore(Timestamps.orEpoch(end.getFinishedAt())));
    }

    private boolean isAboutMain(Event event) {
        String field = event.getInvolvedObject().getFieldPath();
        return field == null || field.endsWith("{" + new PodFacts(pod).mainName() + "}");
    }

    private Optional<Event> latest(String type, Predicate<Event> filter) {
        return events.stream().filter(event -> type.equals(event.getReason())).filter(filter)
                .max(Comparator.comparing(PodEvents::last));
    }

    private static Instant first(Event event) {
        return Timestamps.orEpoch(event.getFirstTimestamp());
    }

    private static Instant last(Event event) {
        return Timestamps.orEpoch(event.getLastTimestamp());
    }

    private static String message(Event event) {
        String text = requireNonNullElse(event.getMessage(), "").strip().replaceAll("\\s+", " ");
        return text.substring(0, Math.min(text.length(), LONGEST_MESSAGE));
    }
}
