package dev.highlander.workloads.pipeline.plan;

import dev.highlander.resources.custom.Phase;
import dev.highlander.workloads.base.objects.Counters;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.PodTemplates;
import dev.highlander.workloads.base.objects.Progress;
import dev.highlander.workloads.base.objects.Rendered;
import dev.highlander.workloads.base.objects.Scope;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.base.runs.RunPolicy;
import dev.highlander.workloads.guard.pod.KeptGuard;
import dev.highlander.workloads.guard.pod.KeptScriptRunner;
import dev.highlander.workloads.pipeline.desired.Rendering;
import dev.highlander.workloads.pipeline.render.Safeguards;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Plans the Deployment, StatefulSet, CronJob and Service of a workload. An object matches the spec if its fingerprint does and nobody has edited a
 * field that we set. It is updated in place where Kubernetes allows that, and its pods are replaced only if their template changes.
 */
public final class ObjectPlanner {
    private ObjectPlanner() {}

    /**
     * The plan for a workload whose desired state is present.
     *
     * @param blockingPod a pod that must end before another starts, in words
     */
    public static Plan plan(Snapshot snapshot, Optional<String> blockingPod) {
        Rendering rendering = snapshot.rendering().orElseThrow();
        Optional<HasMetadata> main = snapshot.main();
        String predecessor = blockingPod
                .orElseGet(() -> main.filter(object -> runs(object, rendering.program())).isPresent()
                        ? ""
                        : snapshot.observed().predecessor().get());
        Map<String, String> writtenVersions = snapshot.tracked().writtenVersions();
        List<Rendered> desired;
        if (main.isEmpty()) {
            desired = rendering.objects();
        } else if (predecessor.isEmpty() && isCronJobAsWritten(main.get(), snapshot, rendering)) {
            desired = List.of(new Rendered(main.get(), rendering.fingerprint()));
        } else {
            // An object that is to take a program over waits suspended.
            desired = predecessor.isEmpty()
                    ? TemplateUpgrade.choose(main.get(), snapshot.observed().pods(), rendering.objects(),
                            rendering::plain)
                    : rendering.suspended().objects();
            FailedPulls pulls = FailedPulls.of(snapshot);
            if (pulls.areEndedBy(desired.getFirst().object()) && !pulls.areEndedBy(main.get())) {
                writtenVersions = Map.of(); // The spec is the same, but its images are not.
            } else {
                KeptGuard.keepImage(main.get(), desired.getFirst().object());
            }
            KeptScriptRunner.keep(main.get(), desired.getFirst().object());
        }
        Plan plan = diff(snapshot.scope(), desired, snapshot.observed().objects(), snapshot.ownerUid(),
                writtenVersions);
        boolean waits = !predecessor.isEmpty() && plan.phase().isEmpty()
                && (main.isEmpty() || plan.actions().isEmpty());
        if (waits) {
            return Planner.awaitPredecessor(predecessor);
        }
        return plan.equals(Plan.IN_SYNC)
                ? plan.with(main.flatMap(object -> recordConfig(object, snapshot.configDigest())).stream().toList())
                : plan;
    }

    /** Each run reconciles its CronJob many times. One that we have written from this spec need not be rendered for that. */
    private static boolean isCronJobAsWritten(HasMetadata main, Snapshot snapshot, Rendering rendering) {
        return main instanceof CronJob cron && rendering.names().size() == 1
                && isWrittenByUs(cron, snapshot.tracked().writtenVersions())
                && new MarkedObject(cron).annotation(Marks.FINGERPRINT).equals(rendering.fingerprint())
                && rendering.safeguards().areAppliedTo(cron) && Safeguards.hasChecksOf(cron, rendering.spec())
                && FailedPulls.of(snapshot).pods().isEmpty();
    }

    private static boolean isWrittenByUs(HasMetadata object, Map<String, String> writtenVersions) {
        return Tracker.version(object).equals(writtenVersions.get(String.valueOf(object.getMetadata().getUid())));
    }

    /** The actions that turn the existing objects into the desired ones, of which the main one is first. */
    public static Plan diff(Scope scope, List<Rendered> desired, List<HasMetadata> existing, String ownerUid,
            Map<String, String> writtenVersions) {
        Optional<HasMetadata> main = find(existing, desired.getFirst()).filter(scope::owns);
        List<Action> actions = new ArrayList<>();
        // The main object last, so that its pods find their Service.
        for (Rendered rendered : desired.reversed()) {
            Rendered wanted = main.map(object -> ObjectComparison.withSelectorOf(rendered, object)).orElse(rendered);
            HasMetadata object = find(existing, wanted).orElse(null);
            if (object == null) {
                actions.add(new Action.Create(wanted));
                continue;
            }
            Optional<Plan> obstacle = Planner.obstacle(scope, object);
            if (obstacle.isPresent()) {
                return obstacle.get().is(Phase.Refused)
                        ? Planner.refuse(scope, existing, Reason.NameClash, obstacle.get().message())
                        : obstacle.get();
            }
            if (object.isMarkedForDeletion()) {
                return Plan
                        .of(Phase.Replacing, Reason.Ending, "waits until the old " + Planner.name(object) + " is gone")
                        .requeue(Plan.RESYNC);
            }
            if (scope.isLeader()) {
                update(object, wanted, isWrittenByUs(object, writtenVersions))
                        .or(() -> Optional.of(new Action.Adopt(object, wanted.fingerprint()))
                                .filter(_ -> scope.needsAdoption(object, ownerUid)))
                        .ifPresent(actions::add);
            }
        }
        existing.stream().filter(object -> scope.ownsByLabel(object) && !object.isMarkedForDeletion()
                && desired.stream().allMatch(wanted -> find(List.of(object), wanted).isEmpty()))
                .forEach(object -> actions.add(new Action.Stop(object, Action.StopReason.UNWANTED, Counters.ZERO)));
        // An apply that changes nothing causes no event.
        return actions.isEmpty() || !scope.isLeader() ? Plan.IN_SYNC : Plan.IN_SYNC.with(actions).requeue(Plan.SOON);
    }

    /** What our own write produced is never drift, whatever admission has made of it. */
    private static Optional<Action> update(HasMetadata object, Rendered wanted, boolean writtenByUs) {
        MarkedObject marked = new MarkedObject(object);
        String fingerprint = marked.annotation(Marks.FINGERPRINT);
        boolean sameSpec = fingerprint.equals(wanted.fingerprint())
                && Stream.of(Marks.TEMPLATE, Marks.SAFEGUARDS).allMatch(
                        name -> marked.annotation(name).equals(new MarkedObject(wanted.object()).annotation(name)));
        if (sameSpec && writtenByUs) {
            return Optional.empty();
        }
        boolean keepPods = (fingerprint.isEmpty() || TemplateUpgrade.isDeferred(wanted.object()))
                && ObjectComparison.samePods(object, wanted.object());
        Optional<HasMetadata> configuration = ApplyConfiguration.of(object, wanted.object(), keepPods);
        if (configuration.isEmpty()) {
            return Optional.of(new Action.Recreate(object));
        }
        return configuration.filter(next -> !sameSpec || Drift.between(object, next))
                .map(next -> new Action.Update(object, next, wanted.fingerprint(), sameSpec));
    }

    private static boolean runs(HasMetadata main, String program) {
        return PodTemplates.program(main).equals(program)
                && !(main instanceof CronJob cron
                        ? RunPolicy.isSuspended(cron)
                        : Progress.of(main).orElseThrow().wanted() == 0);
    }

    private static Optional<HasMetadata> find(List<HasMetadata> objects, Rendered wanted) {
        return objects.stream().filter(object -> object.getClass() == wanted.object().getClass()
                && object.getMetadata().getName().equals(wanted.object().getMetadata().getName())).findFirst();
    }

    /** The action if an object has another digest of its ConfigMaps. The first digest is only recorded. */
    public static Optional<Action.RecordConfig> recordConfig(HasMetadata object, Optional<String> digest) {
        String recorded = new MarkedObject(object).annotation(Marks.CONFIG_DIGEST);
        return digest.filter(current -> !current.equals(recorded))
                .map(current -> new Action.RecordConfig(object, current, !recorded.isEmpty()));
    }
}
