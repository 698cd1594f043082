package dev.highlander.workloads.simulation;

import dev.highlander.workloads.guard.placement.NodeView;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeCondition;
import io.fabric8.kubernetes.api.model.NodeSpec;
import io.fabric8.kubernetes.api.model.NodeStatus;
import io.fabric8.kubernetes.api.model.NodeSystemInfo;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Taint;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/** A node: what is wrong with it, its kubelet's heartbeats, and what the API server shows of it. */
final class Machine {
    static final long HEARTBEAT = 10_000;

    final String name;
    final int zone;
    /** Nodes reach each other if these are the same. */
    final Set<String> partitions = new HashSet<>();
    String bootId = "first";
    long troubledAt = Cluster.NEVER;
    /** Whether the kubelet is in touch with the API server. After a break, that takes until its next heartbeat. */
    boolean connected = true;
    long heartbeatAt;
    boolean ready = true;
    long readyChangedAt;
    OptionalLong taintedAt = OptionalLong.empty();
    private final Cluster cluster;
    private final long phase;
    private final List<Trouble> troubles = new ArrayList<>();
    private String reportedBootId = bootId;

    enum Trouble {
        OFF, NO_API, KUBELET_CUT_OFF, KUBELET_FROZEN, OUT_OF_SERVICE
    }

    Machine(Cluster cluster, int index) {
        this.cluster = cluster;
        this.name = "node-" + index;
        this.zone = index % 3;
        this.phase = cluster.random.nextLong(HEARTBEAT / Cluster.TICK) * Cluster.TICK;
    }

    void add(Trouble trouble, int seconds) {
        if (trouble == Trouble.OFF) {
            bootId = cluster.unique();
            cluster.pods.stream().filter(pod -> pod.isOn(this)).forEach(PodModel::losePower);
        }
        troubles.add(trouble);
        cluster.in(seconds, () -> {
            troubles.remove(trouble);
            cluster.log(name + " is no longer " + trouble);
        });
    }

    boolean has(Trouble trouble) {
        return troubles.contains(trouble);
    }

    boolean kubeletRuns() {
        return !has(Trouble.OFF) && !has(Trouble.KUBELET_FROZEN);
    }

    /** Whether its pods do. */
    boolean reachesApi() {
        return cluster.apiOutages == 0 && !has(Trouble.OFF) && !has(Trouble.NO_API);
    }

    void connect() throws IOException {
        if (!reachesApi()) {
            throw new IOException("the API server does not respond");
        }
    }

    void tick() {
        troubledAt = troubles.isEmpty() ? troubledAt : cluster.now();
        if (!troubles.isEmpty() || cluster.apiOutages > 0) {
            connected = false;
        } else if (cluster.now() % HEARTBEAT == phase) {
            connected = true;
            heartbeatAt = cluster.now();
            reportedBootId = bootId;
            setReady(true);
        }
    }

    void setReady(boolean next) {
        if (ready != next) {
            ready = next;
            readyChangedAt = cluster.now();
            cluster.log(name + (next ? " is Ready" : " is Unknown"));
        }
    }

    Node object() {
        Node node = new Node("v1", "Node", new ObjectMeta(), new NodeSpec(), new NodeStatus());
        node.getMetadata().setName(name);
        node.getMetadata().setLabels(Map.of("kubernetes.io/hostname", name));
        node.getMetadata().setCreationTimestamp(Cluster.timestamp(-60_000));
        if (has(Trouble.OUT_OF_SERVICE)) {
            node.getSpec().setTaints(List.of(new Taint("NoExecute", NodeView.OUT_OF_SERVICE, null, null)));
        }
        node.getStatus().setConditions(List.of(new NodeCondition(Cluster.timestamp(heartbeatAt),
                Cluster.timestamp(readyChangedAt), null, null, ready ? "True" : "Unknown", "Ready")));
        node.getStatus().setNodeInfo(new NodeSystemInfo());
        node.getStatus().getNodeInfo().setBootID(reportedBootId);
        return node;
    }
}
