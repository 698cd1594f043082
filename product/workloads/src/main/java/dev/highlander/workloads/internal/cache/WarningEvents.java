package dev.highlander.workloads.internal.cache;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.reconcile.informer.Informer;
import dev.highlander.reconcile.informer.Informers;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.report.Fault;
import dev.highlander.workloads.report.PodFacts;
import dev.highlander.workloads.report.Timestamps;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What only events tell about pods: why they do not start, which probe fails, and some evictions. Thread-safe. */
public final class WarningEvents {
    private static final String BY_SUBJECT = "subject";
    private static final Set<String> START_FAILURES = Set.of("FailedCreate", "FailedMount", "FailedAttachVolume",
            "FailedCreatePodSandBox");
    private static final String PROBE_FAILED = "Unhealthy";
    private static final String EVICTED = "Evicted";
    private static final Set<Integer> KILLED = Set.of(137, 143);
    private static final int LONGEST_MESSAGE = 300;
    /** Kept in case their objects have yet to reach the cache. */
    private static final int MAX_FOREIGN = 500;
    private static final int MAX_OWN = 10_000;

    private final Informer<Event> informer;

    /**
     * Starts the informer.
     *
     * @param own tells the tenant's objects from others, once it can
     * @param workloadsOf finds the workloads that an event's object belongs to
     */
    WarningEvents(Informers.Source<Event> source, CompletableFuture<Predicate<ObjectReference>> own,
            Function<ObjectReference, List<WorkloadKey>> workloadsOf, Consumer<WorkloadKey> changed) {
        informer = source.withField("type", "Warning").limitAfter(own).limit(event -> !isRelevant(event), 0)
                .limit(event -> !own.join().test(event.getInvolvedObject()), MAX_FOREIGN).limit(_ -> true, MAX_OWN)
                .index(BY_SUBJECT,
                        event -> isRelevant(event)
                                ? List.of(String.valueOf(event.getInvolvedObject().getUid()))
                                : List.of())
                .feedAll(event -> isRelevant(event)
                        ? workloadsOf.apply(event.getInvolvedObject())
                        : List.<WorkloadKey>of(), changed)
                .start();
    }

    /** Why an object has no pod, or why a pod does not start. */
    public Optional<Fault> startFailure(HasMetadata object) {
        return latest(object.getMetadata().getUid(), event -> START_FAILURES.contains(event.getReason()))
                .map(event -> new Fault(event.getReason(),
                        object.getKind() + " " + object.getMetadata().getName() + ": " + event.getMessage()));
    }

    /** What went wrong last in a pod, or an empty text. A failed probe takes the place of the exit code of the kill that it caused. */
    public String lastError(Pod pod) {
        PodFacts facts = new PodFacts(pod);
        String error = facts.lastError();
        return facts.lastEnd().filter(end -> !facts.interrupted() && !"OOMKilled".equals(end.getReason())
                && (KILLED.contains(requireNonNullElse(end.getExitCode(), 0))
                        || requireNonNullElse(end.getSignal(), 0) != 0 || error.isEmpty()))
                .flatMap(end -> probeFailure(pod, event -> !time(event).isBefore(Timestamps.orEpoch(end.getStartedAt()))
                        && !Timestamps.orEpoch(event.getFirstTimestamp())
                                .isAfter(Timestamps.orEpoch(end.getFinishedAt()))
                        && (event.getMessage().startsWith("Liveness")
                                || (event.getMessage().startsWith("Startup") && !error.isEmpty()))))
                .map(message -> "main was killed: " + message)
                .or(() -> error.isEmpty() && facts.running() && !facts.ready() && !facts.ending()
                        ? probeFailure(pod, _ -> true)
                        : Optional.empty())
                .orElse(error);
    }

    /**
     * A pod with the reason {@code Evicted} if an event says that it was. After an eviction for local storage the kubelet may report no reason, and
     * the phase {@code Succeeded} if the program exits with 0 on SIGTERM.
     */
    public Pod withEviction(Pod pod) {
        return new PodFacts(pod).finished() && isEvicted(pod.getMetadata().getUid())
                ? new PodBuilder(pod).editStatus().withReason(EVICTED).endStatus().build()
                : pod;
    }

    public boolean isEvicted(String podUid) {
        return latest(podUid, event -> event.getReason().equals(EVICTED)).isPresent();
    }

    private Optional<String> probeFailure(Pod pod, Predicate<Event> filter) {
        return latest(pod.getMetadata().getUid(),
                event -> event.getReason().equals(PROBE_FAILED) && event.getMessage() != null && filter.test(event))
                .map(event -> event.getMessage().strip().replaceAll("\\s+", " "))
                .map(text -> text.substring(0, Math.min(text.length(), LONGEST_MESSAGE)));
    }

    private Optional<Event> latest(@Nullable String uid, Predicate<Event> filter) {
        return uid == null
                ? Optional.empty()
                : informer.byIndex(BY_SUBJECT, uid).stream().filter(filter)
                        .max(Comparator.comparing(WarningEvents::time));
    }

    private static Instant time(Event event) {
        return Timestamps.orEpoch(event.getLastTimestamp());
    }

    private static boolean isRelevant(Event event) {
        String reason = String.valueOf(event.getReason());
        return START_FAILURES.contains(reason) || reason.equals(PROBE_FAILED) || reason.equals(EVICTED);
    }
}
