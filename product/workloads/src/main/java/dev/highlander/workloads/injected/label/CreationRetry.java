package dev.highlander.workloads.injected.label;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.workloads.base.api.LeaderApi;
import dev.highlander.workloads.base.api.UnchangedTimer;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.pod.OrdinalOrder;
import dev.highlander.workloads.injected.discovery.InjectedWorkload;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Ends the back-off of a StatefulSet or ReplicaSet whose pod is missing. Kubernetes waits up to 1,000 s after a webhook has failed, but tries again at once
 * when the object changes. For one workload and one thread.
 */
final class CreationRetry {
    static final String ANNOTATION = "highlander.plexobject.io/retry";
    /** In an ordinary rollout a pod is missing for less than this. */
    private static final Duration SHORTEST = Duration.ofSeconds(2);
    private static final Duration LONGEST = Duration.ofMinutes(1);

    private final LeaderApi leader;
    private final UnchangedTimer missing;
    private Duration due = SHORTEST;

    CreationRetry(LeaderApi leader, TimeSource time) {
        this.leader = leader;
        this.missing = new UnchangedTimer(time);
    }

    /**
     * Returns when to call again; empty if no pod is missing. The interval grows, as the cause may be a quota.
     *
     * @param inputs what the pod webhook's decision depends on; the interval starts again when that changes
     */
    Optional<Duration> run(InjectedWorkload workload, Object inputs) {
        HasMetadata owner = workload.object().orElseThrow();
        boolean lacksPod = lacksPod(owner, workload.pods());
        Duration age = missing.observe(inputs, lacksPod);
        if (age.compareTo(SHORTEST) < 0) {
            due = SHORTEST;
        } else if (age.compareTo(due) >= 0) {
            due = age.plusMillis(Math.clamp(age.toMillis() / 4, SHORTEST.toMillis(), LONGEST.toMillis()));
            creators(owner).forEach(this::annotate);
        }
        return Optional.of(due.minus(age)).filter(_ -> lacksPod);
    }

    private static boolean lacksPod(HasMetadata owner, List<Pod> guarded) {
        List<Pod> live = guarded.stream().filter(pod -> !new PodFacts(pod).ended()).toList();
        if (owner instanceof StatefulSet set) {
            return new OrdinalOrder(set, live).lacksPod();
        }
        return live.size() < InjectedWorkload.replicas(Optional.of(owner));
    }

    private List<? extends HasMetadata> creators(HasMetadata owner) {
        if (!(owner instanceof Deployment deployment)) {
            return List.of(owner);
        }
        return leader.reader().client().resources(ReplicaSet.class).inNamespace(owner.getMetadata().getNamespace())
                .withLabelSelector(deployment.getSpec().getSelector()).list().getItems().stream()
                .filter(set -> set.hasOwnerReferenceFor(owner) && set.getStatus() != null
                        && requireNonNullElse(set.getStatus().getReplicas(),
                                0) < requireNonNullElse(set.getSpec().getReplicas(), 1))
                .toList();
    }

    private void annotate(HasMetadata creator) {
        ObjectNode patch = JsonNodeFactory.instance.objectNode();
        patch.withObject("/metadata/annotations").put(ANNOTATION, creator.getMetadata().getResourceVersion());
        leader.api().patchPreserved(creator, patch);
    }
}
