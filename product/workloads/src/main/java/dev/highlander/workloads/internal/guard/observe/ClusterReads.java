package dev.highlander.workloads.internal.guard.observe;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.guard.lease.LeaseObject;
import dev.highlander.guard.lease.RemoteLeaseObject;
import dev.highlander.workloads.guard.ClientApi;
import dev.highlander.workloads.internal.apply.ApiReader;
import io.fabric8.kubernetes.api.model.ListOptionsBuilder;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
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

    /** The reads through a client. */
    static ClusterReads of(ApiReader reader) {
        KubernetesClient client = reader.client();
        return new ClusterReads() {
            @Override
            public LeaseObject lease(String namespace, String name) {
                return new RemoteLeaseObject(new ClientApi(client, ApiReader.LEASE_TIMEOUT), namespace, name);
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
            public Optional<JsonNode> json(String path) {
                return reader.json(path);
            }
        };
    }
}
