package dev.highlander.workloads.pipeline.cache;

import dev.highlander.reconcile.informer.Informer;
import dev.highlander.reconcile.informer.Informers;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.base.reasons.Fault;
import dev.highlander.workloads.base.runs.Interruptions;
import dev.highlander.workloads.base.runs.PodEvents;
import dev.highlander.workloads.base.runs.PodFacts;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.Pod;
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

/** What only events tell about pods: why they do not start, which probe or hook fails, and some evictions. Thread-safe. */
public final class WarningEvents {
    private static final String BY_SUBJECT = "subject";
    private static final Set<String> START_FAILURES = Set.of("FailedCreate", "FailedMount", "FailedAttachVolume",
            "FailedCreatePodSandBox");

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

    /** What went wrong last in a pod, or why it is not ready, or an empty text. */
    public String lastError(Pod pod) {
        PodFacts facts = new PodFacts(explain(pod));
        if (facts.running() && !facts.ending() && Interruptions.isOnSilentNode(pod)) {
            return "its node " + pod.getSpec().getNodeName() + " does not respond, so it may still be running";
        }
        String error = facts.lastError();
        return error.isEmpty() && facts.running() && !facts.ready() && !facts.ending()
                ? eventsOf(pod).probeFailure().orElse("")
                : error;
    }

    /** See {@link PodEvents#explained}. */
    Pod explain(Pod pod) {
        return eventsOf(pod).explained();
    }

    public boolean isEvicted(String podUid) {
        return latest(podUid, event -> event.getReason().equals(PodEvents.EVICTED)).isPresent();
    }

    private PodEvents eventsOf(Pod pod) {
        String uid = pod.getMetadata().getUid();
        return new PodEvents(pod, uid == null ? List.of() : List.copyOf(informer.byIndex(BY_SUBJECT, uid)));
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
        return START_FAILURES.contains(reason) || reason.equals(PodEvents.UNHEALTHY)
                || reason.equals(PodEvents.EVICTED) || reason.equals(PodEvents.HOOK_FAILED);
    }
}
