package dev.highlander.workloads.guard.failover;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.guard.lease.LeaseObject;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.ownership.time.TimeSource;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/** Three ready nodes, and a Lease that pod {@code a} keeps renewing. A test changes the fields. */
final class FakeCluster implements ClusterReads, LeaseObject {
    private static final Duration LEASE = Duration.ofSeconds(15);

    /** The status of each node's condition {@code Ready}. */
    final Map<String, String> readiness = new TreeMap<>(Map.of("node-1", "True", "node-2", "True", "node-3", "True"));
    final List<String> nodesRead = new ArrayList<>();
    /** The pods on a node. */
    Function<String, List<Pod>> neighbours = _ -> List.of();
    boolean leaseReadsFail;
    boolean mayListNodes = true;
    boolean mayGetNodes = true;

    private final TimeSource time;

    FakeCluster(TimeSource time) {
        this.time = time;
    }

    @Override
    public Optional<LeaseRecord> read() throws IOException {
        if (leaseReadsFail) {
            throw new IOException("away");
        }
        return Optional.of(LeaseRecord.fresh().with(Field.HOLDER, "a").with(Field.POD_UID, "a").with(Field.RELEASED, "")
                .with(Field.RENEWED, Instant.EPOCH.plusNanos(time.nanos()).toString()).lasting(LEASE));
    }

    @Override
    public Optional<LeaseRecord> write(LeaseRecord record) {
        throw new AssertionError("the observer writes nothing");
    }

    @Override
    public LeaseObject lease(String namespace, String name) {
        return this;
    }

    @Override
    public Optional<Node> node(String name) {
        if (!mayGetNodes) {
            throw new KubernetesClientException("forbidden", 403, null);
        }
        nodesRead.add(name);
        return Optional
                .of(new NodeBuilder().withNewMetadata().withName(name).endMetadata().withNewStatus().addNewCondition()
                        .withType("Ready").withStatus(readiness.get(name)).withLastTransitionTime("then").endCondition()
                        .endStatus()
                        .build());
    }

    @Override
    public List<Node> nodes(int limit) {
        if (!mayListNodes) {
            throw new KubernetesClientException("forbidden", 403, null);
        }
        return readiness.keySet().stream().flatMap(name -> node(name).stream()).toList();
    }

    @Override
    public List<Pod> podsOn(String node) {
        return neighbours.apply(node);
    }

    @Override
    public Optional<PersistentVolumeClaim> claim(String namespace, String name) {
        return Optional.empty();
    }

    @Override
    public Optional<PersistentVolume> volume(String name) {
        return Optional.empty();
    }

    @Override
    public Optional<String> admissionFailure(Pod pod) {
        return Optional.empty();
    }

    @Override
    public Optional<JsonNode> json(String path) {
        return Optional.empty();
    }
}
