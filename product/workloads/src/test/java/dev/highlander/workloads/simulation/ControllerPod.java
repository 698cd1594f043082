package dev.highlander.workloads.simulation;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.guard.internal.witness.Promises;
import dev.highlander.guard.internal.witness.Witness;
import dev.highlander.guard.internal.witness.WitnessedLease;
import dev.highlander.guard.lease.LeaseObject;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.workloads.base.api.WorkloadMemory;
import dev.highlander.workloads.base.objects.Pause;
import dev.highlander.workloads.guard.failover.ClusterCache;
import dev.highlander.workloads.guard.failover.ClusterReads;
import dev.highlander.workloads.guard.failover.GuardAction;
import dev.highlander.workloads.guard.failover.GuardObserver;
import dev.highlander.workloads.guard.failover.GuardPlan;
import dev.highlander.workloads.guard.failover.GuardPlanner;
import dev.highlander.workloads.guard.failover.NodeHeartbeats;
import dev.highlander.workloads.guard.failover.PodPlacement;
import dev.highlander.workloads.guard.failover.StorageReader;
import dev.highlander.workloads.guard.lease.GuardCache;
import dev.highlander.workloads.guard.lease.GuardReport;
import dev.highlander.workloads.guard.lease.GuardReports;
import dev.highlander.workloads.guard.lease.GuardSnapshot;
import dev.highlander.workloads.guard.lease.GuardTarget;
import dev.highlander.workloads.guard.lease.LeaseWatch;
import dev.highlander.workloads.guard.lease.NoServers;
import dev.highlander.workloads.guard.lease.Timings;
import dev.highlander.workloads.guard.lease.WatchedLeases;
import dev.highlander.workloads.guard.storage.VolumeClassifier;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** A controller: the real witness, and while it leads the real observer, planner and reports. It applies their actions to the model. */
final class ControllerPod extends PodModel implements ClusterReads {
    private static final WorkloadKey KEY = new WorkloadKey(WorkloadKind.SERVICE, "default", "web");
    private static final String LEASE = "default/" + Shape.LEASE_NAME;
    private static final Deployment OWNER = new DeploymentBuilder().withNewMetadata().withName("web").withUid("web")
            .endMetadata().withNewSpec().withNewSelector().addToMatchLabels("app", "web").endSelector().endSpec()
            .build();

    private Optional<Promises> promises = Optional.empty();
    private Optional<LeaseWatch.Seen> seen = Optional.empty();
    private Optional<Term> term = Optional.empty();
    private long dueAt;
    private int changes;
    private int pauses;
    /** When it last could not read the Lease, or did not lead. */
    private long blindAt;
    private long connectedSince;

    private record Term(GuardObserver observer, GuardCache cache) {}

    ControllerPod(Cluster cluster, ControlPlane.Replica replica) {
        super(cluster, replica);
    }

    void beginTerm() {
        WatchedLeases watch = new WatchedLeases(_ -> seen, cluster);
        watch.witness(promises.orElseThrow());
        watch.trackConnection(() -> connectedSince);
        WorkloadMemory memory = new WorkloadMemory();
        term = Optional.of(new Term(
                new GuardObserver(
                        new ClusterCache(new StorageReader(this, VolumeClassifier.DEFAULT), cluster),
                        watch, () -> cluster.mistake.decorate(cluster.networkFrom(node())), NoServers.followers(),
                        new NodeHeartbeats(this, Optional.empty(), watch, cluster), memory,
                        cluster.clock, cluster),
                new GuardCache(cluster.clock, cluster, memory)));
        dueAt = 0;
        blindAt = cluster.now();
        cluster.log(name + " leads");
    }

    @Override
    void startContainers() {
        if (main.start()) {
            cluster.checker.controllerStarted();
            promises = Optional.of(new Promises(
                    new Witness(name, name, Witness.controllerId(cluster.unique()), name, 1, node().name,
                            cluster.shape.zoneLabels() ? "zone-" + node().zone : ""),
                    cluster));
            seen = Optional.empty();
        }
    }

    @Override
    Optional<Promises> promises() {
        return promises.filter(_ -> runs());
    }

    @Override
    void run() {
        if (runs() && node().reachesApi()) {
            watch();
        } else {
            connectedSince = cluster.nanos();
            blindAt = cluster.now();
        }
        if (runs() && cluster.controlPlane.leader().equals(Optional.of(this))
                && (cluster.now() >= dueAt || changes != cluster.changes || pauses != cluster.pauses)) {
            changes = cluster.changes;
            pauses = cluster.pauses;
            try {
                reconcile(term.orElseThrow());
            } catch (KubernetesClientException _) {
                dueAt = cluster.now() + 2000; // the work queue tries again
            }
        }
    }

    @Override
    public LeaseObject lease(String namespace, String lease) {
        return cluster.leaseFrom(node(), lease);
    }

    @Override
    public Optional<Node> node(String nodeName) {
        return request(() -> cluster.node(nodeName).map(Machine::object));
    }

    @Override
    public List<Node> nodes(int limit) {
        return request(() -> cluster.nodes.stream().map(Machine::object).toList());
    }

    @Override
    public List<Pod> podsOn(String nodeName) {
        return request(List::of);
    }

    @Override
    public Optional<PersistentVolumeClaim> claim(String namespace, String claim) {
        return request(() -> Optional.of(
                new PersistentVolumeClaimBuilder().withNewMetadata().endMetadata().withNewSpec().withVolumeName("disk")
                        .endSpec().build()));
    }

    @Override
    public Optional<PersistentVolume> volume(String volume) {
        // An exclusive disk whose driver is not listed.
        return request(() -> Optional.of(new PersistentVolumeBuilder().withNewMetadata().withName(volume).endMetadata()
                .withNewSpec().withNewCinder().withVolumeID(volume).endCinder().endSpec().build()));
    }

    @Override
    public Optional<String> admissionFailure(Pod pod) {
        return request(() -> Optional.of("failed calling webhook").filter(_ -> cluster.webhookOutages > 0));
    }

    @Override
    public Optional<JsonNode> json(String path) {
        return request(Optional::empty);
    }

    private void watch() {
        LeaseRecord record = cluster.lease();
        if (seen.filter(last -> last.record().version().equals(record.version())).isEmpty()) {
            seen = Optional.of(new LeaseWatch.Seen(record,
                    seen.filter(last -> last.record().get(Field.RENEWED).equals(record.get(Field.RENEWED)))
                            .map(LeaseWatch.Seen::at).orElse(cluster.nanos())));
            promises.orElseThrow().observe(LEASE, Optional.of(record));
            new WitnessedLease(record).offering(promises.orElseThrow().self()).ifPresent(this::write);
        }
    }

    private void reconcile(Term current) {
        cluster.markers.removeIf(marker -> cluster.clock.instant()
                .isAfter(Instant.parse(marker.getMetadata().getCreationTimestamp()).plus(Timings.AVOIDANCE)));
        GuardSnapshot snapshot = cluster.mistake.decorate(current.observer.read(new GuardTarget(KEY,
                cluster.guarded().filter(pod -> !pod.removed).map(pod -> pod.object.pod()).toList(),
                Optional.of(new GuardTarget.Injected(Optional.of(OWNER), true, "default"))
                        .filter(_ -> cluster.shape.injected()),
                Optional.of(new Pause(false, "", "")).filter(_ -> cluster.pauses > 0), () -> false)));
        GuardPlan plan = GuardPlanner.plan(snapshot);
        GuardReport report = current.cache.update(snapshot,
                previous -> GuardReports.of(snapshot, plan.blocked(), previous));
        cluster.checker.reported(report, blindAt);
        dueAt = cluster.now() + plan.requeueAfter().map(Duration::toMillis).orElse(120_000L);
        Stream.concat(plan.actions().stream(), cluster.mistake.actions(snapshot))
                .forEach(action -> apply(action, current));
    }

    private void apply(GuardAction action, Term current) {
        connect();
        switch (action) {
            case GuardAction.WriteLease write -> write(write.record());
            case GuardAction.OpenGate(Pod pod) -> {
                if (cluster.webhookOutages > 0) {
                    throw new KubernetesClientException("failed calling webhook");
                }
                new PodPlacement(current.cache, List.of(), (_, _) -> {}).steer(KEY, pod);
                pod.getSpec().setSchedulingGates(List.of());
            }
            case GuardAction.RemovePod remove -> {
                if (cluster.webhookOutages == 0) {
                    Pod marker = remove.marker().orElseThrow();
                    marker.getMetadata().setCreationTimestamp(Cluster.timestamp(cluster.now()));
                    cluster.markers.add(marker);
                }
                GuardedPodModel pod = cluster.guarded(remove.pod().getMetadata().getName()).orElseThrow();
                cluster.checker.removed(pod);
                pod.remove();
            }
            // The model has no VolumeAttachments, and without one the real executor places no hold either.
            case GuardAction.UnderHold held -> held.actions().forEach(inner -> apply(inner, current));
            case GuardAction.PlaceHold _,GuardAction.KeepPod _,GuardAction.RequestNode _ -> {
                // Nor has the model an autoscaler, or evictions by taints.
            }
            default -> throw new AssertionError("no simulated shape calls for " + action);
        }
    }

    private void write(LeaseRecord record) {
        Optional<LeaseRecord> _ = cluster.write(Shape.LEASE_NAME, record);
    }

    private <T> T request(Supplier<T> response) {
        connect();
        return response.get();
    }

    private void connect() {
        if (!node().reachesApi()) {
            throw new KubernetesClientException("the API server does not respond");
        }
    }
}
