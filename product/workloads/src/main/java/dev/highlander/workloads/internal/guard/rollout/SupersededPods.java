package dev.highlander.workloads.internal.guard.rollout;

import dev.highlander.guard.agent.PodLayout;
import dev.highlander.workloads.guard.GuardedPod;
import dev.highlander.workloads.internal.guard.discovery.InjectedWorkload;
import dev.highlander.workloads.internal.guard.pod.ImagePins;
import dev.highlander.workloads.internal.guard.pod.InjectedMarks;
import dev.highlander.workloads.internal.pipeline.apply.LeaderApi;
import dev.highlander.workloads.internal.pipeline.cache.ObjectName;
import dev.highlander.workloads.internal.pipeline.reason.Reason;
import dev.highlander.workloads.internal.pipeline.snapshot.EventSubject;
import dev.highlander.workloads.internal.pipeline.snapshot.Snapshot;
import dev.highlander.workloads.render.PodTemplates;
import dev.highlander.workloads.report.PodFacts;
import dev.highlander.workloads.report.Timestamps;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetList;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops waiting pods that could take over with an older version of an image than the program has run. The agent of 0.5.0 or earlier would, and
 * a later one would stay idle and count as a standby.
 *
 * <ol>
 * <li>A rollout keeps an old standby until a new one is ready, which may take long. Once the holder serves with another image, the old ReplicaSet
 * is scaled to 0.
 * <li>An injected object can be changed without its Deployment of standbys. That is scaled to 0 once a later pod serves with another digest of the same
 * tag, or is guarded by the label. Standbys that are younger than that pod stay, because a tool may change them before it changes the object.
 * <li>A process's standby is deleted once a younger pod serves with another image, as after the registry has dropped a digest.
 * </ol>
 */
public record SupersededPods(LeaderApi leader) {
    private static final Logger log = LoggerFactory.getLogger(SupersededPods.class);

    /**
     * Makes no request unless the cached pods show that something may be due.
     *
     * @param name the workload's Deployment or StatefulSet
     */
    public void stop(EventSubject events, ObjectName name, List<Pod> pods) {
        List<Pod> live = pods.stream().filter(pod -> !pod.isMarkedForDeletion() && !new PodFacts(pod).ended()).toList();
        if (live.stream().anyMatch(pod -> hasGuardLabel(pod) && hasEarlierStandby(live, pod))) {
            stopStandbysOfLabelled(events, name);
        }
        Pod holder = live.stream().filter(SupersededPods::serves).findFirst().orElse(null);
        if (holder != null) {
            stopOtherVersions(events, name, holder, selectWithOtherImage(live, template(holder)));
        }
    }

    /** For a process. Makes no request unless it deletes. */
    public void deleteOlderStandbys(Snapshot snapshot) {
        List<Pod> pods = snapshot.observed().pods().stream().filter(pod -> !pod.isMarkedForDeletion()).toList();
        Pod holder = findReadyPod(pods, snapshot.tracked().guard().status().holder());
        if (holder == null || snapshot.paused()) {
            return;
        }
        for (Pod pod : pods) {
            if (GuardedPod.isAtGate(pod) && created(pod).isBefore(created(holder))
                    && !mainImage(pod).equals(mainImage(holder))) {
                leader.api().delete(pod);
                leader.events().warning(snapshot, Reason.PodReplaced, "deleted the standby "
                        + pod.getMetadata().getName() + ": a newer pod runs the program from " + mainImage(holder));
            }
        }
    }

    private static @Nullable Pod findReadyPod(List<Pod> pods, String name) {
        for (Pod pod : pods) {
            if (new PodFacts(pod).ready() && pod.getMetadata().getName().equals(name)) {
                return pod;
            }
        }
        return null;
    }

    private void stopStandbysOfLabelled(EventSubject events, ObjectName name) {
        HasMetadata object = leader.reader().get(name).orElse(null);
        if (object == null || !InjectedMarks.hasGuardLabel(object)) {
            return;
        }
        Optional<Deployment> standbys = new Subject(object).standbys(leader.reader());
        if (standbys.isPresent()) {
            scaleDown(events, standbys.get(), "the label guards the workload now; delete that Deployment");
        }
    }

    private void stopOtherVersions(EventSubject events, ObjectName name, Pod holder, List<Pod> others) {
        if (others.isEmpty()) {
            return;
        }
        Subject object = leader.reader().get(name).map(Subject::new).orElse(null);
        if (object == null) {
            return;
        }
        // The others may also be the new pods, while an old holder serves.
        List<Pod> old = selectWithOtherImage(others, object.pod());
        if (old.isEmpty()) {
            return;
        }
        Deployment standbys = object.standbys(leader.reader()).orElse(null);
        if (standbys == null || !hasOtherImage(template(standbys), object.pod())) {
            stopReplicaSets(object, old);
            return;
        }
        if (hasMovedTag(template(standbys), object.pod()) && hasEarlierStandby(old, holder)) {
            scaleDown(events, standbys, "another version of its image's tag has served; apply the output of"
                    + " `highlander inject` again");
        }
        // Kubernetes would scale the present ReplicaSet of the standbys up again.
        List<Pod> withoutStandbys = old.stream().filter(pod -> !InjectedWorkload.isStandby(pod)).toList();
        stopReplicaSets(object, withoutStandbys);
    }

    /** A webhook may have rewritten the pods' images, so their ReplicaSets' templates are compared with the object's too. */
    private void stopReplicaSets(Subject object, List<Pod> pods) {
        if (pods.isEmpty()) {
            return;
        }
        String namespace = object.object().getMetadata().getNamespace();
        ReplicaSetList sets = leader.reader().client().apps().replicaSets()
                .inNamespace(namespace)
                .withLabelSelector(object.selector())
                .list();
        for (ReplicaSet set : sets.getItems()) {
            if (set.getSpec().getReplicas() > 0
                    && hasOtherImage(set.getSpec().getTemplate(), object.pod())
                    && pods.stream().anyMatch(pod -> pod.hasOwnerReferenceFor(set))) {
                leader.api().stopReplicaSet(namespace, set.getMetadata().getName(),
                        set.getMetadata().getResourceVersion());
                log.info("stopping old pods, because another image has served replicaSet=\"{}\"",
                        ObjectName.of(set));
            }
        }
    }

    private void scaleDown(EventSubject events, Deployment standbys, String reason) {
        leader.api().scale(standbys, 0, GuardChange.FIELD_MANAGER);
        leader.events().warning(events, Reason.StandbysStopped,
                "Deployment " + standbys.getMetadata().getName() + " was scaled to 0, because " + reason);
    }

    private static boolean hasEarlierStandby(List<Pod> pods, Pod later) {
        if (InjectedWorkload.isStandby(later)) {
            return false;
        }
        return pods.stream().anyMatch(pod -> InjectedWorkload.isStandby(pod) && !created(pod).isAfter(created(later)));
    }

    private static List<Pod> selectWithOtherImage(List<Pod> pods, PodTemplateSpec reference) {
        return pods.stream().filter(pod -> hasOtherImage(template(pod), reference)).toList();
    }

    private static boolean hasGuardLabel(Pod pod) {
        return new PodFacts(pod).label(InjectedMarks.GUARD).equals("true");
    }

    private static boolean serves(Pod pod) {
        PodFacts facts = new PodFacts(pod);
        return facts.label(PodLayout.ROLE_LABEL).equals(PodLayout.HOLDER) && facts.ready();
    }

    private static Instant created(Pod pod) {
        return Timestamps.orEpoch(pod.getMetadata().getCreationTimestamp());
    }

    private static String mainImage(Pod pod) {
        return PodTemplates.main(template(pod)).getImage();
    }

    private static PodTemplateSpec template(HasMetadata object) {
        return PodTemplates.of(object).orElseThrow();
    }

    private static boolean hasOtherImage(PodTemplateSpec one, PodTemplateSpec other) {
        return !PodTemplates.main(one).getImage().equals(PodTemplates.main(other).getImage())
                || hasMovedTag(one, other);
    }

    /** Whether they may run different versions of one tag. One of them may be unpinned. */
    private static boolean hasMovedTag(PodTemplateSpec one, PodTemplateSpec other) {
        return ImagePins.hasMoved(one.getSpec(), other.getSpec()) || ImagePins.hasMoved(other.getSpec(), one.getSpec());
    }
}
