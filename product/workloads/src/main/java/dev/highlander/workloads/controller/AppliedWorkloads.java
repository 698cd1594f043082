package dev.highlander.workloads.controller;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.WorkloadSpec;
import dev.highlander.resources.custom.Phase;
import dev.highlander.workloads.base.api.ApiReader;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.PodTemplates;
import dev.highlander.workloads.base.objects.Progress;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.cron.CronStrategy;
import dev.highlander.workloads.cron.rules.CronState;
import dev.highlander.workloads.cron.rules.Run;
import dev.highlander.workloads.pipeline.cache.InformerCache;
import dev.highlander.workloads.pipeline.observe.SnapshotReader;
import dev.highlander.workloads.pipeline.plan.Plan;
import dev.highlander.workloads.pipeline.plan.Planner;
import dev.highlander.workloads.pipeline.plan.Snapshot;
import dev.highlander.workloads.pipeline.render.Safeguards;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.util.HashSet;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Tells which pods the declared workloads still want, so that a node starts none that a leader is about to remove. Works on a standby too. */
public record AppliedWorkloads(SnapshotReader snapshots, InformerCache cache, ApiReader reader) {
    private static final String DEPLOYMENT_REVISION = "deployment.kubernetes.io/revision";

    /**
     * How far one workload has been applied.
     *
     * @param currentPods the uids of the pods that may start
     * @param complete whether no outdated pod is left, and none can be created
     */
    public record Verdict(Set<String> currentPods, boolean complete) {}

    /** The workloads that have an object or a pod. */
    public Set<WorkloadKey> present() {
        return cache.present().collect(Collectors.toSet());
    }

    /** Reads from memory, except for the ReplicaSets of a service. */
    public Verdict check(WorkloadKey key) {
        Snapshot snapshot = snapshots.read(key, OptionalLong.empty());
        if (snapshot.rendering().isEmpty() && Planner.plan(snapshot, KindStrategies.of(key)).is(Reason.Finishing)) {
            return ofRemovedJob(CronStrategy.state(snapshot).orElseThrow());
        }
        boolean leftAlone = isLeftAlone(snapshot);
        boolean objectIsCurrent = !leftAlone && hasCurrentObject(snapshot);
        Set<String> current = new HashSet<>();
        boolean complete = leftAlone || objectIsCurrent;
        for (Pod pod : snapshot.observed().pods()) {
            if (leftAlone || (objectIsCurrent && !pod.isMarkedForDeletion() && isCurrent(snapshot, pod))) {
                current.add(pod.getMetadata().getUid());
            } else if (!new PodFacts(pod).ended()) {
                complete = false;
            }
        }
        // A Job creates the pods of its retries by itself.
        if (objectIsCurrent && key.kind() == WorkloadKind.CRON_JOB) {
            complete &= snapshot.observed().jobs().stream()
                    .allMatch(job -> new Run(job).finished() || isCurrent(snapshot, job));
        }
        return new Verdict(current, complete);
    }

    /** A run that has begun goes on, with its retries. The leader stops any other, so it is complete only when the job is gone. */
    private static Verdict ofRemovedJob(CronState state) {
        Set<String> current = new HashSet<>();
        for (Pod pod : state.pods()) {
            if (!pod.isMarkedForDeletion() && !state.isOfUnstartedRun(pod)) {
                current.add(pod.getMetadata().getUid());
            }
        }
        return new Verdict(current, false);
    }

    /** Whether no leader will change its pods: it is invalid, paused or orphaned, or nothing is left of it. */
    private static boolean isLeftAlone(Snapshot snapshot) {
        if (snapshot.paused() && snapshot.rendering().isPresent() && !isSuspended(snapshot)) {
            return true;
        }
        Plan plan = Planner.plan(snapshot, KindStrategies.of(snapshot.key()));
        return plan.gone() || plan.is(Phase.Refused) || plan.is(Reason.Restoring);
    }

    private static boolean isSuspended(Snapshot snapshot) {
        return spec(snapshot).template().suspend();
    }

    private static WorkloadSpec spec(Snapshot snapshot) {
        return snapshot.rendering().orElseThrow().spec();
    }

    /** Whether the object that creates the pods has the present spec, and its controller has seen that. A process has no such object. */
    private static boolean hasCurrentObject(Snapshot snapshot) {
        if (snapshot.rendering().isEmpty()) {
            return false;
        }
        if (snapshot.key().kind() == WorkloadKind.PROCESS) {
            return true;
        }
        HasMetadata main = snapshot.main().orElse(null);
        if (main == null || main.isMarkedForDeletion() || !hasPresentFingerprint(snapshot, main)) {
            return false;
        }
        // The fingerprint does not cover a script's checks. A leader corrects them only in an object that has safeguards.
        if (PodTemplates.hasSafeguards(main) && !Safeguards.hasChecksOf(main, spec(snapshot))) {
            return false;
        }
        Progress progress = Progress.of(main).orElse(null);
        return progress == null || progress.seen();
    }

    /** An object of the Go controller has no fingerprint, and stays as it is if its pods are alike. */
    private static boolean hasPresentFingerprint(Snapshot snapshot, HasMetadata object) {
        String fingerprint = new MarkedObject(object).annotation(Marks.FINGERPRINT);
        return fingerprint.isEmpty() || fingerprint.equals(snapshot.rendering().orElseThrow().fingerprint());
    }

    private boolean isCurrent(Snapshot snapshot, Pod pod) {
        return switch (snapshot.key().kind()) {
            case PROCESS -> !isSuspended(snapshot) && hasPresentFingerprint(snapshot, pod)
                    && !Safeguards.hasUnwantedChecks(pod, spec(snapshot));
            case CRON_JOB -> snapshot.observed().jobs().stream()
                    .anyMatch(job -> pod.hasOwnerReferenceFor(job) && isCurrent(snapshot, job));
            case PERSISTENT -> isCurrent((StatefulSet) snapshot.main().orElseThrow(), pod);
            case SERVICE -> isCurrent((Deployment) snapshot.main().orElseThrow(), pod);
        };
    }

    /** A Job that somebody has written by hand has no template to compare. */
    private static boolean isCurrent(Snapshot snapshot, Job job) {
        String template = new MarkedObject(job).annotation(Marks.TEMPLATE);
        return !job.isMarkedForDeletion() && (template.isEmpty()
                || template.equals(new MarkedObject(snapshot.main().orElseThrow()).annotation(Marks.TEMPLATE)));
    }

    private static boolean isCurrent(StatefulSet set, Pod pod) {
        boolean isWanted = IntStream.range(0, set.getSpec().getReplicas())
                .anyMatch(ordinal -> pod.getMetadata().getName().equals(set.getMetadata().getName() + "-" + ordinal));
        return isWanted
                && new PodFacts(pod).label("controller-revision-hash").equals(set.getStatus().getUpdateRevision());
    }

    /** A rolling update keeps an old pod until a new one is ready, so the new ones must not wait for the old ones to go. */
    private boolean isCurrent(Deployment deployment, Pod pod) {
        Progress progress = Progress.of(deployment).orElseThrow();
        if (progress.upToDate() > progress.wanted() || progress.wanted() == 0) {
            return false; // it is not known yet which pods are the surplus
        }
        // Under the strategy Recreate, the revision below stays the old one until the old pods are gone.
        if (progress.upToDate() == 0) {
            return false;
        }
        for (OwnerReference owner : pod.getMetadata().getOwnerReferences()) {
            ReplicaSet set = reader.get(ReplicaSet.class, pod.getMetadata().getNamespace(), owner.getName())
                    .orElse(null);
            if (set != null) {
                return new MarkedObject(set).annotation(DEPLOYMENT_REVISION)
                        .equals(new MarkedObject(deployment).annotation(DEPLOYMENT_REVISION));
            }
        }
        return false;
    }
}
