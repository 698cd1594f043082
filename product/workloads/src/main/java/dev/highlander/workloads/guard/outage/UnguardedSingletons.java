package dev.highlander.workloads.guard.outage;

import dev.highlander.host.HostProgram;
import dev.highlander.resources.NodeLossPolicy;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.workloads.base.api.ApiReader;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.guard.failover.StorageReader;
import dev.highlander.workloads.guard.outage.NodeLoss.Effect;
import dev.highlander.workloads.guard.outage.NodeLoss.Outcome;
import dev.highlander.workloads.guard.outage.OutageFacts.Candidates;
import dev.highlander.workloads.guard.outage.OutagePart.Delay;
import dev.highlander.workloads.guard.outage.OutagePart.Rest;
import dev.highlander.workloads.guard.placement.NodeFit;
import dev.highlander.workloads.guard.pod.UnguardedWriters;
import dev.highlander.workloads.guard.storage.ClassifiedVolume;
import dev.highlander.workloads.guard.storage.PodStorage;
import dev.highlander.workloads.guard.storage.PodVolume;
import dev.highlander.workloads.guard.storage.VolumeClassifier;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** What happens to the unguarded singletons of a lost node. It lists a namespace's workloads once, so it is for one moment. */
final class UnguardedSingletons {
    private static final String GUARD_IT = "`highlander doctor --singletons` tells whether it can be guarded";

    private final KubernetesClient client;
    private final OutageReader outages;
    private final Function<WorkloadKey, Optional<NodeLossPolicy>> policies;
    /** By the path of their list: whether each one-replica object, by name, has a nodeName in its template. */
    private final Map<String, Map<String, Boolean>> singletons = new HashMap<>();

    UnguardedSingletons(KubernetesClient client, OutageReader outages,
            Function<WorkloadKey, Optional<NodeLossPolicy>> policies) {
        this.client = client;
        this.outages = outages;
        this.policies = policies;
    }

    /** Empty unless the pod is a declared process, has no owner, or is the only replica of a Deployment or StatefulSet. */
    Optional<Effect> effect(Pod pod) {
        Optional<WorkloadKey> declared = new MarkedObject(pod).workload();
        if (declared.isPresent() && declared.get().kind() == WorkloadKind.PROCESS) {
            return Optional.of(byPolicy(declared.get(), pod));
        }
        if (pod.getMetadata().getOwnerReferences().isEmpty()) {
            return Optional.of(staysDown(pod.getMetadata().getName(), pod, "nothing recreates a pod that has no owner",
                    "run it in a Deployment or StatefulSet"));
        }
        OwnerReference owner = pod.getMetadata().getOwnerReferences().getFirst();
        boolean stateful = owner.getKind().equals("StatefulSet");
        if (!stateful && !owner.getKind().equals("ReplicaSet")) {
            return Optional.empty();
        }
        // A Deployment names its ReplicaSets by appending the template's hash.
        String name = stateful ? owner.getName() : owner.getName().replaceFirst("-[^-]+$", "");
        String list = "/apis/apps/v1/namespaces/" + pod.getMetadata().getNamespace()
                + (stateful ? "/statefulsets" : "/deployments");
        Boolean pinned = singletons.computeIfAbsent(list, this::readSingletons).get(name);
        if (pinned == null) {
            return Optional.empty();
        }
        if (!pinned && declared.isPresent() && declared.get().kind() == WorkloadKind.SERVICE) {
            return Optional.of(byPolicy(declared.get(), pod));
        }
        return Optional.of(pinned
                ? staysDown(name, pod, "nodeName ties the pod to its node",
                        "use a nodeSelector that several nodes match")
                : replacement(name, pod, stateful, OutageEstimator.eviction(pod), GUARD_IT));
    }

    private Effect byPolicy(WorkloadKey key, Pod pod) {
        String remedy = "set " + (HostProgram.isIn(pod.getSpec()) ? "`failover`" : "`guard`") + " in its workload";
        return policies.apply(key).map(policy -> switch (policy) {
            case WAIT -> staysDown(key.name(), pod,
                    "with nodeLossPolicy `wait`, it waits until the node is back or confirmed off", remedy);
            case REPLACE -> replacement(key.name(), pod, false, OutageEstimator.afterToleration(pod,
                    UnguardedWriters.SLOW_NODE.plusSeconds(
                            Objects.requireNonNullElse(pod.getSpec().getTerminationGracePeriodSeconds(), 30L))),
                    remedy);
        }).orElseGet(() -> new Effect(key.name(), pod, Outcome.UNKNOWN, "",
                "it stays down unless its nodeLossPolicy is `replace`, with which it may run twice", remedy));
    }

    private Effect replacement(String name, Pod pod, boolean stateful, Delay eviction, String remedy) {
        if (outages.hostsApiServer(pod.getSpec().getNodeName())) {
            return staysDown(name, pod, "no pod is replaced without the API server",
                    "keep the pod off that node, or run three API servers");
        }
        PodStorage storage = new StorageReader(client, VolumeClassifier.DEFAULT).read(pod);
        Candidates candidates = outages.candidatesWithRoom(pod, NodeFit.othersAccepting(pod, outages.listedNodes()),
                storage);
        if (candidates instanceof Candidates.Known(List<Node> nodes) && nodes.isEmpty()) {
            return staysDown(name, pod, "no other ready node accepts the pod and reaches its volumes",
                    "add such a node, or move the data");
        }
        if (candidates instanceof Candidates.Full(String why)) {
            return staysDown(name, pod, why, "free or add capacity");
        }
        if (eviction.rest() == Rest.INDEFINITE) {
            return staysDown(name, pod, stateful
                    ? "a StatefulSet does not replace its pod until the node is back or deleted"
                    : "the pod tolerates an unreachable node for ever", remedy);
        }
        if (candidates instanceof Candidates.Unknown(String why)) {
            return Effect.unknown(name, pod, why);
        }
        for (ClassifiedVolume each : storage.volumes()) {
            PodVolume volume = each.volume();
            if (volume.unknown().isPresent()) {
                return Effect.unknown(name, pod, volume.subject() + ": " + volume.unknown().get());
            }
            if (volume.needsDetach()) {
                return pod.getMetadata().getOwnerReferences().stream()
                        .anyMatch(owner -> owner.getKind().equals("ReplicaSet"))
                                ? staysDown(name, pod,
                                        volume.subject() + " stays attached as long as the lost pod exists", remedy)
                                : Effect.unknown(name, pod, "its new pod waits until Kubernetes detaches "
                                        + volume.subject() + " by force");
            }
        }
        return Effect.of(name, pod, eviction,
                "the pod is replaced, and runs twice if the node is only cut off", remedy);
    }

    private Map<String, Boolean> readSingletons(String path) {
        return new ApiReader(client).json(path).stream().flatMap(list -> list.path("items").valueStream())
                .filter(item -> item.at("/spec/replicas").asInt(1) == 1)
                .collect(Collectors.toMap(item -> item.at("/metadata/name").asText(),
                        item -> !item.at("/spec/template/spec/nodeName").asText().isEmpty()));
    }

    private static Effect staysDown(String name, Pod pod, String cause, String remedy) {
        return Effect.of(name, pod, Delay.INDEFINITE, cause, remedy);
    }
}
