package dev.highlander.workloads.injected.rollout;

import dev.highlander.workloads.base.api.LeaderApi;
import dev.highlander.workloads.base.objects.EventSubject;
import dev.highlander.workloads.base.objects.ObjectName;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.failover.SupersededPods;
import dev.highlander.workloads.guard.pod.InjectedMarks;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Stops the {@link SupersededPods} of an injected object, which can be changed without its Deployment of standbys. That Deployment is scaled to 0 once a
 * later pod serves with another digest of the same tag, or is guarded by the label. Standbys that are younger than that pod stay, because a tool may change
 * them before it changes the object.
 */
record SupersededStandbys(LeaderApi leader) {
    /**
     * Makes no request unless the cached pods show that something may be due.
     *
     * @param name the workload's Deployment or StatefulSet
     */
    void stop(EventSubject events, ObjectName name, List<Pod> pods) {
        List<Pod> live = SupersededPods.selectLive(pods);
        if (live.stream().anyMatch(pod -> hasGuardLabel(pod) && hasEarlierStandby(live, pod))) {
            stopStandbysOfLabelled(events, name);
        }
        new SupersededPods(leader).find(name, pods).ifPresent(outdated -> stopOtherVersions(events, outdated));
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

    private void stopOtherVersions(EventSubject events, SupersededPods.Outdated outdated) {
        Subject object = new Subject(outdated.object());
        List<Pod> old = outdated.pods();
        Deployment standbys = object.standbys(leader.reader()).orElse(null);
        if (standbys != null && SupersededPods.hasOtherImage(standbys.getSpec().getTemplate(), object.pod())) {
            if (SupersededPods.hasMovedTag(standbys.getSpec().getTemplate(), object.pod())
                    && hasEarlierStandby(old, outdated.holder())) {
                scaleDown(events, standbys, "another version of its image's tag has served; apply the output of"
                        + " `highlander inject` again");
            }
            // Kubernetes would scale the present ReplicaSet of the standbys up again.
            old = old.stream().filter(pod -> !InjectedMarks.isStandby(pod)).toList();
        }
        new SupersededPods(leader).stopReplicaSets(outdated.object(), old);
    }

    private void scaleDown(EventSubject events, Deployment standbys, String reason) {
        leader.api().scale(standbys, 0, GuardChange.FIELD_MANAGER);
        leader.events().warning(events, Reason.StandbysStopped,
                "Deployment " + standbys.getMetadata().getName() + " was scaled to 0, because " + reason);
    }

    private static boolean hasEarlierStandby(List<Pod> pods, Pod later) {
        if (InjectedMarks.isStandby(later)) {
            return false;
        }
        return pods.stream().anyMatch(pod -> InjectedMarks.isStandby(pod) && !created(pod).isAfter(created(later)));
    }

    private static boolean hasGuardLabel(Pod pod) {
        return new PodFacts(pod).label(InjectedMarks.GUARD).equals("true");
    }

    private static Instant created(Pod pod) {
        return Timestamps.orEpoch(pod.getMetadata().getCreationTimestamp());
    }
}
