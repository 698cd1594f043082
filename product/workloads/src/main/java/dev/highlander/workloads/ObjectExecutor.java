package dev.highlander.workloads;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.reconcile.Outcome;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.objects.Change;
import dev.highlander.workloads.objects.Decision;
import dev.highlander.workloads.objects.ObjectRules;
import dev.highlander.workloads.objects.Observation;
import dev.highlander.workloads.render.MarkedObject;
import dev.highlander.workloads.render.Marks;
import dev.highlander.workloads.render.Rendered;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out what {@link ObjectRules} decide. */
final class ObjectExecutor {
    private static final Logger log = LoggerFactory.getLogger(ObjectExecutor.class);
    /** An object that goes in another namespace wakes another workload than the one that waits for it. */
    private static final Duration MOVE_POLL = Duration.ofSeconds(1);

    private final Applier applier;
    private final ObjectLedger ledger;
    private final PendingWrites pending;
    private final Reporter reporter;
    private final Stopwatch stopwatch;
    private final PodSupervisor supervisor;
    /** Objects that were deleted to be recreated, by workload, for the labels and annotations that others had put on them. */
    private final Map<WorkloadKey, List<HasMetadata>> recreating = new ConcurrentHashMap<>();

    ObjectExecutor(Applier applier, ObjectLedger ledger, PendingWrites pending, Reporter reporter, Stopwatch stopwatch,
            PodSupervisor supervisor) {
        this.supervisor = supervisor;
        this.applier = applier;
        this.ledger = ledger;
        this.pending = pending;
        this.reporter = reporter;
        this.stopwatch = stopwatch;
    }

    Outcome carryOut(Snapshot snapshot, Plan.OfObjects plan) {
        return switch (plan.decision()) {
            case Decision.Act(List<Change> changes) -> act(snapshot, plan, changes);
            case Decision.Settled _ -> supervise(snapshot, plan, untilStalled(plan.seen()));
            case Decision.Refuse refuse -> {
                for (Change touch : refuse.touches()) {
                    change(snapshot, touch);
                }
                yield supervise(snapshot, plan, Optional.of(WorkloadReconciler.RESYNC));
            }
            case Decision.Leave _,Decision.Blocked _ -> Outcome.again(WorkloadReconciler.RESYNC);
            case Decision.Await await -> supervise(snapshot, plan,
                    Optional.of(await.reason().equals("Moving") ? MOVE_POLL : WorkloadReconciler.RESYNC));
            case Decision.Gone _ -> Outcome.done();
        };
    }

    void forget(Snapshot snapshot) {
        ledger.forget(snapshot.key());
        pending.forget(snapshot.key());
        supervisor.forget(snapshot.key());
        recreating.remove(snapshot.key());
    }

    private Outcome supervise(Snapshot snapshot, Plan.OfObjects plan, Optional<Duration> latest) {
        PodSupervisor.Result result = supervisor.supervise(snapshot, plan);
        reporter.report(snapshot, plan.with(result.fault()));
        return Stream.of(latest, result.again(), result.fault().map(_ -> WorkloadReconciler.RESYNC))
                .flatMap(Optional::stream)
                .min(Comparator.naturalOrder()).map(Outcome::again).orElse(Outcome.done());
    }

    /** Nothing changes at the moment at which a workload has had its time to become ready. */
    private static Optional<Duration> untilStalled(Observation seen) {
        return seen.unready().isZero() || seen.stalled()
                ? Optional.empty()
                : Optional.of(seen.patience().minus(seen.unready()));
    }

    /** Looks again soon, because an apply that changes nothing causes no event. */
    private Outcome act(Snapshot snapshot, Plan.OfObjects plan, List<Change> changes) {
        for (Change change : changes) {
            try {
                change(snapshot, change);
            } catch (KubernetesClientException e) {
                if (change instanceof Change.Create(Rendered wanted) && e.getCode() == 409) {
                    return occupied(snapshot, plan, wanted);
                }
                if (!WorkloadReconciler.isOvertaken(e)) {
                    String why = "cannot be written: " + WorkloadReconciler.words(e);
                    // The old version goes on running, so its runs and pods still have to be admitted on time.
                    Outcome outcome = supervise(snapshot,
                            plan.but(WorkloadReconciler.isFinal(e)
                                    ? new Decision.Refuse("WriteFailed", why, List.of())
                                    : new Decision.Blocked("WriteFailed", why)),
                            Optional.of(WorkloadReconciler.RESYNC));
                    if (plan.there() && WorkloadReconciler.isFinal(e)) {
                        return outcome;
                    }
                }
                throw e;
            }
        }
        return Outcome.again(WorkloadReconciler.BEHIND);
    }

    private void change(Snapshot snapshot, Change change) {
        switch (change) {
            case Change.Create(Rendered wanted) -> {
                HasMetadata made = applier.create(wanted,
                        Map.of(Marks.OWN_NAMES, String.join(",", new MarkedObject(wanted.object()).ownNames())),
                        snapshot.owner());
                wrote(snapshot, made);
                restoreForeignMetadata(snapshot, made);
                stopwatch.created(snapshot.key());
                tell(snapshot, made, "Created", "created", "");
            }
            case Change.Update update -> {
                HasMetadata now = applier.apply(update, snapshot.owner());
                wrote(snapshot, now);
                stopwatch.updated(snapshot.key());
                tell(snapshot, now, update.drifted() ? "Restored" : "Updated", "updated",
                        update.drifted() ? ": somebody else had changed it" : "");
            }
            case Change.Adopt(HasMetadata present, String fingerprint) -> {
                wrote(snapshot, applier.adopt(present, fingerprint, snapshot.owner()));
                stopwatch.adopted(snapshot.key());
                log.info("workload=\"{}\" object=\"{}\" adopted epoch={}", snapshot.key(), name(present),
                        applier.epoch());
            }
            case Change.Touch(HasMetadata present) -> pending.is(snapshot.key(), applier.touch(present));
            case Change.Renew(HasMetadata present) -> {
                recreating.computeIfAbsent(snapshot.key(), _ -> new ArrayList<>()).add(present);
                deleted(snapshot, present,
                        present instanceof StatefulSet ? applier.deleteAlone(present) : applier.delete(present));
                tell(snapshot, present, "Renewing", "recreating", ": what has changed can't be changed in place");
            }
            case Change.Remove(HasMetadata present) -> {
                deleted(snapshot, present, applier.deleteWithPods(applier.mark(present)));
                stopwatch.stopping(snapshot.key());
                tell(snapshot, present, "Stopping", "removing", ": it is not wanted any more");
            }
        }
    }

    private void restoreForeignMetadata(Snapshot snapshot, HasMetadata made) {
        List<HasMetadata> deleted = recreating.getOrDefault(snapshot.key(), new ArrayList<>());
        for (HasMetadata old : deleted.stream().filter(object -> name(object).equals(name(made))).toList()) {
            deleted.remove(old);
            List<String> own = List.of(new MarkedObject(old).annotation(Marks.OWN_NAMES).split(",", -1));
            ObjectNode patch = JsonNodeFactory.instance.objectNode();
            Map.of("/metadata/labels", old.getMetadata().getLabels(), "/metadata/annotations",
                    old.getMetadata().getAnnotations())
                    .forEach((path, texts) -> texts.entrySet().stream()
                            .filter(text -> !Marks.isMark(text.getKey()) && !own.contains(text.getKey()))
                            .forEach(text -> patch.withObject(path).put(text.getKey(), text.getValue())));
            if (!patch.isEmpty()) {
                wrote(snapshot, applier.patchForOthers(made, patch));
            }
        }
    }

    private void wrote(Snapshot snapshot, HasMetadata now) {
        ledger.wrote(snapshot.key(), now);
        pending.is(snapshot.key(), now);
    }

    private void deleted(Snapshot snapshot, HasMetadata object, Optional<HasMetadata> going) {
        going.ifPresentOrElse(now -> pending.is(snapshot.key(), now), () -> pending.gone(snapshot.key(), object));
    }

    /** An object of the name is there although the view shows none: the view is behind, or the object is somebody else's. */
    private Outcome occupied(Snapshot snapshot, Plan.OfObjects plan, Rendered wanted) {
        Optional<MarkedObject> there = applier.look(wanted.object()).map(MarkedObject::new);
        if (there.isPresent() && !there.get().belongsTo(plan.situation().tenant(), snapshot.key())) {
            return supervise(snapshot,
                    plan.but(new Decision.Refuse("NameClash", ObjectRules.clash(there.get()), List.of())),
                    Optional.of(WorkloadReconciler.RESYNC));
        }
        return Outcome.again(WorkloadReconciler.BEHIND);
    }

    private void tell(Snapshot snapshot, HasMetadata object, String reason, String what, String why) {
        log.info("workload=\"{}\" object=\"{}\" {}{} epoch={}", snapshot.key(), name(object), what, why,
                applier.epoch());
        reporter.tell(snapshot, object, reason, what + " " + name(object) + why);
    }

    private static String name(HasMetadata object) {
        return object.getKind() + " " + object.getMetadata().getNamespace() + "/" + object.getMetadata().getName();
    }
}
