package dev.highlander.workloads.guard.failover;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.guard.lease.LeaseObject;
import dev.highlander.workloads.base.api.ApiErrors;
import dev.highlander.workloads.base.api.ApiReader;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.guard.placement.NodeView;
import io.fabric8.kubernetes.api.model.ListOptionsBuilder;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The reads of the API server that the guard needs beside the caches. Each fails with a {@link KubernetesClientException}. */
public interface ClusterReads {
    /** A Lease, to be read only. */
    LeaseObject lease(String namespace, String name);

    Optional<Node> node(String name);

    /** All nodes, or of more than {@code limit} the first. */
    List<Node> nodes(int limit);

    List<Pod> podsOn(String node);

    Optional<PersistentVolumeClaim> claim(String namespace, String name);

    Optional<PersistentVolume> volume(String name);

    /** An object or a list of a kind whose model the image leaves out. */
    Optional<JsonNode> json(String path);

    /** The server error in a dry run of a copy of this pod. A rejection does not count: the original still uses its quota, and has been mutated already. */
    Optional<String> admissionFailure(Pod pod);

    /** Empty if the claim is not bound. */
    default Optional<PersistentVolume> volumeOf(PersistentVolumeClaim claim) {
        return Optional.ofNullable(claim.getSpec().getVolumeName()).filter(name -> !name.isEmpty())
                .flatMap(this::volume);
    }

    /** A node, whether it exists or not. */
    default NodeView nodeView(String name) {
        return new NodeView(name, node(name), Duration.ZERO);
    }

    /** Empty if its kubelet has no Lease, or the controller may not read that. */
    default Optional<Heartbeat> heartbeat(String node) {
        return jsonIfAllowed("/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/" + node)
                .flatMap(lease -> Timestamps.parse(lease.at("/spec/renewTime").asText()).map(
                        at -> new Heartbeat(at, Duration.ofSeconds(lease.at("/spec/leaseDurationSeconds").asLong()))));
    }

    /** Like {@link #json}, and empty under the ClusterRole of an earlier version, which lacks the right. */
    default Optional<JsonNode> jsonIfAllowed(String path) {
        return ApiErrors.ifAllowed(() -> json(path)).orElse(Optional.empty());
    }

    /** The reads through a client. */
    static ClusterReads of(ApiReader reader) {
        KubernetesClient client = reader.client();
        return new ClusterReads() {
            @Override
            public LeaseObject lease(String namespace, String name) {
                return reader.leaseObject(namespace, name);
            }

            @Override
            public Optional<Node> node(String name) {
                return Optional.ofNullable(client.nodes().withName(name).get());
            }

            @Override
            public List<Node> nodes(int limit) {
                return client.nodes().list(new ListOptionsBuilder().withLimit((long) limit).build()).getItems();
            }

            @Override
            public List<Pod> podsOn(String node) {
                return client.pods().inAnyNamespace().withField("spec.nodeName", node).list().getItems();
            }

            @Override
            public Optional<PersistentVolumeClaim> claim(String namespace, String name) {
                return reader.get(PersistentVolumeClaim.class, namespace, name);
            }

            @Override
            public Optional<PersistentVolume> volume(String name) {
                return Optional.ofNullable(client.persistentVolumes().withName(name).get());
            }

            @Override
            public Optional<String> admissionFailure(Pod pod) {
                Pod copy = new PodBuilder().withNewMetadata().withNamespace(pod.getMetadata().getNamespace())
                        .withName("highlander-dry-run").withLabels(pod.getMetadata().getLabels())
                        .withAnnotations(pod.getMetadata().getAnnotations()).endMetadata()
                        .withNewSpecLike(pod.getSpec()).withNodeName(null).withEphemeralContainers().endSpec().build();
                try {
                    Pod _ = client.resource(copy).dryRun().create();
                    return Optional.empty();
                } catch (KubernetesClientException e) {
                    if (e.getCode() <= 0) {
                        throw e;
                    }
                    return Optional.of(ApiErrors.message(e)).filter(_ -> e.getCode() >= 500);
                }
            }

            @Override
            public Optional<JsonNode> json(String path) {
                return reader.json(path);
            }
        };
    }
}
