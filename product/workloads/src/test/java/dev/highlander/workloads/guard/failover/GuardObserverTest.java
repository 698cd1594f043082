package dev.highlander.workloads.guard.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.guard.internal.witness.UdpNetwork;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.testkit.ManualTime;
import dev.highlander.workloads.base.api.WorkloadMemory;
import dev.highlander.workloads.controller.GuardedPods;
import dev.highlander.workloads.guard.lease.GuardSnapshot;
import dev.highlander.workloads.guard.lease.GuardTarget;
import dev.highlander.workloads.guard.lease.NoServers;
import dev.highlander.workloads.guard.lease.WatchedLeases;
import dev.highlander.workloads.guard.placement.Nodes;
import dev.highlander.workloads.guard.storage.VolumeClassifier;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GuardObserverTest {
    private static final Pod READY = GuardedPods
            .running(GuardedPods.of("a", "node-1", "containers: [{name: main, image: app, command: [serve]}]"));
    private static final Pod UNREADY = GuardedPods.in(READY, "Running", Map.of("main", GuardedPods.RUNNING));

    private final ManualTime time = new ManualTime();
    private final FakeCluster cluster = new FakeCluster(time);
    private final GuardObserver observer = new GuardObserver(
            new ClusterCache(new StorageReader(cluster, VolumeClassifier.DEFAULT), time),
            new WatchedLeases(_ -> Optional.empty(), time),
            UdpNetwork::new, NoServers.followers(),
            new NodeHeartbeats(cluster, Optional.empty(), new WatchedLeases(_ -> Optional.empty(), time), time),
            new WorkloadMemory(),
            () -> Instant.EPOCH.plusNanos(time.nanos()), time);

    @Test
    void noNodeIsReadWhileAllPodsAreReadyAndNoneIsListedWhileNoneIsSilent() {
        read("web", READY);
        assertThat(cluster.nodesRead).isEmpty();
        read("web", UNREADY);
        assertThat(cluster.nodesRead).containsExactly("node-1");
    }

    @ParameterizedTest
    @CsvSource({"1, false", "5, true"})
    void onlyFailuresThatLastCountAsAnOutageAndOnlyForTheirOwnLease(int seconds, boolean outage) {
        time.advance(Duration.ofHours(1));
        cluster.leaseReadsFail = true;
        assertThatThrownBy(() -> read("web", READY)).hasMessageContaining("away");
        cluster.leaseReadsFail = false;
        time.advance(Duration.ofSeconds(seconds));
        assertThat(read("web", READY).leases().getFirst().recovering()).isEqualTo(outage);
        assertThat(read("other", READY).leases().getFirst().recovering()).isFalse();
    }

    @Test
    void afterMostNodesWereSilentTheLastToReturnGetsTwoMinutes() {
        cluster.readiness.replaceAll((_, _) -> "Unknown");
        assertThat(read("web", UNREADY).nodes().census()).contains(new Nodes.Census(3, 3, true));
        cluster.readiness.putAll(Map.of("node-2", "True", "node-3", "True"));
        time.advance(Duration.ofSeconds(119));
        assertThat(read("web", UNREADY).nodes().census()).contains(new Nodes.Census(1, 3, true));
        time.advance(Duration.ofSeconds(2));
        Nodes nodes = read("web", UNREADY).nodes();
        assertThat(nodes.census()).contains(new Nodes.Census(1, 3, false));
        assertThat(nodes.named("node-1").orElseThrow().silentFor()).hasSeconds(121);
    }

    @Test
    void aControllerThatMayNotListNodesStillSeesTheSilentOne() {
        cluster.mayListNodes = false;
        cluster.readiness.put("node-1", "Unknown");
        Nodes nodes = read("web", UNREADY).nodes();
        assertThat(nodes.census()).isEmpty();
        assertThat(nodes.of(UNREADY).orElseThrow().isSilent()).isTrue();
    }

    @Test
    void aControllerThatMayNotReadNodesStillFollowsTheLease() {
        cluster.mayGetNodes = false;
        GuardSnapshot snapshot = read("web", UNREADY);
        assertThat(snapshot.nodes()).isEqualTo(Nodes.NONE);
        assertThat(snapshot.leases().getFirst().view().liveHolder()).isPresent();
    }

    @Test
    void aSuccessorIsLookedForBeyondTheFirstNodes() {
        cluster.readiness.put("node-1", "Unknown");
        for (int i = 2; i <= 9; i++) {
            cluster.readiness.put("node-" + i, "True");
        }
        Pod holder = new PodBuilder(UNREADY).editSpec().editFirstContainer().addNewPort().withHostPort(80).endPort()
                .endContainer().endSpec().build();
        cluster.neighbours = node -> node.equals("node-9") ? List.of() : List.of(holder);
        assertThat(read("web", holder).leases().getFirst().noNewPod()).isEmpty();
        cluster.readiness.remove("node-9");
        time.advance(Duration.ofSeconds(3));
        assertThat(read("web", holder).leases().getFirst().noNewPod()).get().asString().contains("has room");
    }

    private GuardSnapshot read(String name, Pod pod) {
        return observer.read(new GuardTarget(new WorkloadKey(WorkloadKind.SERVICE, "default", name), List.of(pod),
                Optional.empty(), Optional.empty(), () -> false));
    }
}
