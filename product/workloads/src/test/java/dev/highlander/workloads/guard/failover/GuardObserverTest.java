package dev.highlander.workloads.guard.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.guard.internal.witness.UdpNetwork;
import dev.highlander.guard.lease.LeaseObject;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.ownership.time.TimeSource.Cancellable;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.workloads.base.api.WorkloadMemory;
import dev.highlander.workloads.controller.GuardedPods;
import dev.highlander.workloads.guard.lease.GuardSnapshot;
import dev.highlander.workloads.guard.lease.GuardTarget;
import dev.highlander.workloads.guard.lease.NoServers;
import dev.highlander.workloads.guard.lease.WatchedLeases;
import dev.highlander.workloads.guard.placement.Nodes;
import dev.highlander.workloads.guard.storage.VolumeClassifier;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GuardObserverTest implements ClusterReads, LeaseObject {
    private static final Duration LEASE = Duration.ofSeconds(15);
    private static final Pod READY = GuardedPods
            .running(GuardedPods.of("a", "node-1", "containers: [{name: main, image: app, command: [serve]}]"));
    private static final Pod UNREADY = GuardedPods.in(READY, "Running", Map.of("main", GuardedPods.RUNNING));

    private final Map<String, String> readiness = new TreeMap<>(
            Map.of("node-1", "True", "node-2", "True", "node-3", "True"));
    private final List<String> requests = new ArrayList<>();
    private Duration now = Duration.ZERO;
    private boolean failing;
    private boolean mayListNodes = true;
    private boolean mayGetNodes = true;
    private final TimeSource time = new TimeSource() {
        @Override
        public long nanos() {
            return now.toNanos();
        }

        @Override
        public Cancellable after(Duration delay, Runnable task) {
            throw new UnsupportedOperationException();
        }
    };
    private Function<String, List<Pod>> neighbours = _ -> List.of();
    private final GuardObserver observer = new GuardObserver(
            new ClusterCache(new StorageReader(this, VolumeClassifier.DEFAULT), time),
            new WatchedLeases(_ -> Optional.empty(), time),
            UdpNetwork::new, NoServers.followers(),
            new NodeHeartbeats(this, Optional.empty(), new WatchedLeases(_ -> Optional.empty(), time), time),
            new WorkloadMemory(),
            () -> Instant.EPOCH.plus(now), time);

    @Test
    void noNodeIsReadWhileAllPodsAreReadyAndNoneIsListedWhileNoneIsSilent() {
        read("web", READY);
        assertThat(requests).isEmpty();
        read("web", UNREADY);
        assertThat(requests).containsExactly("node-1");
    }

    @ParameterizedTest
    @CsvSource({"1, false", "5, true"})
    void onlyFailuresThatLastCountAsAnOutageAndOnlyForTheirOwnLease(int seconds, boolean outage) {
        now = now.plusHours(1);
        failing = true;
        assertThatThrownBy(() -> read("web", READY)).hasMessageContaining("away");
        failing = false;
        now = now.plusSeconds(seconds);
        assertThat(read("web", READY).leases().getFirst().recovering()).isEqualTo(outage);
        assertThat(read("other", READY).leases().getFirst().recovering()).isFalse();
    }

    @Test
    void afterMostNodesWereSilentTheLastToReturnGetsTwoMinutes() {
        readiness.replaceAll((_, _) -> "Unknown");
        assertThat(read("web", UNREADY).nodes().census()).contains(new Nodes.Census(3, 3, true));
        readiness.putAll(Map.of("node-2", "True", "node-3", "True"));
        now = now.plusSeconds(119);
        assertThat(read("web", UNREADY).nodes().census()).contains(new Nodes.Census(1, 3, true));
        now = now.plusSeconds(2);
        Nodes nodes = read("web", UNREADY).nodes();
        assertThat(nodes.census()).contains(new Nodes.Census(1, 3, false));
        assertThat(nodes.named("node-1").orElseThrow().silentFor()).hasSeconds(121);
    }

    @Test
    void aControllerThatMayNotListNodesStillSeesTheSilentOne() {
        mayListNodes = false;
        readiness.put("node-1", "Unknown");
        Nodes nodes = read("web", UNREADY).nodes();
        assertThat(nodes.census()).isEmpty();
        assertThat(nodes.of(UNREADY).orElseThrow().isSilent()).isTrue();
    }

    @Test
    void aControllerThatMayNotReadNodesStillFollowsTheLease() {
        mayGetNodes = false;
        GuardSnapshot snapshot = read("web", UNREADY);
        assertThat(snapshot.nodes()).isEqualTo(Nodes.NONE);
        assertThat(snapshot.leases().getFirst().view().liveHolder()).isPresent();
    }

    @Test
    void aSuccessorIsLookedForBeyondTheFirstNodes() {
        readiness.put("node-1", "Unknown");
        for (int i = 2; i <= 9; i++) {
            readiness.put("node-" + i, "True");
        }
        Pod holder = new PodBuilder(UNREADY).editSpec().editFirstContainer().addNewPort().withHostPort(80).endPort()
                .endContainer().endSpec().build();
        neighbours = node -> node.equals("node-9") ? List.of() : List.of(holder);
        assertThat(read("web", holder).leases().getFirst().noNewPod()).isEmpty();
        readiness.remove("node-9");
        now = now.plusSeconds(3);
        assertThat(read("web", holder).leases().getFirst().noNewPod()).get().asString().contains("has room");
    }

    private GuardSnapshot read(String name, Pod pod) {
        return observer.read(new GuardTarget(new WorkloadKey(WorkloadKind.SERVICE, "default", name), List.of(pod),
                Optional.empty(), Optional.empty(), () -> false));
    }

    @Override
    public Optional<LeaseRecord> read() throws IOException {
        if (failing) {
            throw new IOException("away");
        }
        return Optional.of(LeaseRecord.fresh().with(Field.HOLDER, "a").with(Field.POD_UID, "a").with(Field.RELEASED, "")
                .with(Field.RENEWED, Instant.EPOCH.plus(now).toString()).lasting(LEASE));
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
        requests.add(name);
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
