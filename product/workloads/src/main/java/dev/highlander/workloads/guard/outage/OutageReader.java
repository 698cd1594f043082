package dev.highlander.workloads.guard.outage;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LockRecords;
import dev.highlander.guard.lease.ServerEpoch;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.workloads.base.api.ApiErrors;
import dev.highlander.workloads.base.api.ApiReader;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.failover.ClusterReads;
import dev.highlander.workloads.guard.failover.StorageReader;
import dev.highlander.workloads.guard.lease.GuardTarget;
import dev.highlander.workloads.guard.lease.LeaseView;
import dev.highlander.workloads.guard.outage.OutageFacts.Candidates;
import dev.highlander.workloads.guard.outage.OutageFacts.Controller;
import dev.highlander.workloads.guard.outage.OutagePart.Delay;
import dev.highlander.workloads.guard.placement.NodeFit;
import dev.highlander.workloads.guard.placement.NodeView;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.guard.storage.ClassifiedVolume;
import dev.highlander.workloads.guard.storage.PodStorage;
import dev.highlander.workloads.guard.storage.VolumeClassifier;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeAddress;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Estimates outages from what a client may read; what it may not is unknown. It lists the nodes once, so it is for one moment. */
public final class OutageReader {
    private static final int MOST_NODES = 100;
    /** Among more candidates than this, one is assumed to have room, which saves listing their pods. */
    private static final int MOST_CHECKED_FOR_ROOM = 10;

    private final KubernetesClient client;
    private final Instant now;
    private final Optional<List<Node>> nodes;
    private final List<String> apiServers;
    private final ClusterReads reads;
    private final BiFunction<String, String, Optional<LeaseRecord>> leases;
    private final BiFunction<Pod, VolumeClassifier, PodStorage> storage;
    private final Map<String, List<Pod>> podsByNode = new HashMap<>();
    private final Map<String, List<String>> loneAttachersByNode = new HashMap<>();

    /** The pod that holds one of a workload's Leases, or is the first to wait for it, among that Lease's pods that have a node. */
    record Placement(Pod holder, List<Pod> pods, Optional<LeaseView> lease) {}

    public OutageReader(KubernetesClient client, Instant now) {
        this(client, now, (namespace, name) -> readLease(client, namespace, name),
                (pod, classifier) -> new StorageReader(client, classifier).read(pod));
    }

    OutageReader(KubernetesClient client, Instant now, BiFunction<String, String, Optional<LeaseRecord>> leases,
            BiFunction<Pod, VolumeClassifier, PodStorage> storage) {
        this.client = client;
        this.now = now;
        this.leases = leases;
        this.storage = storage;
        this.reads = ClusterReads.of(new ApiReader(client));
        this.nodes = ApiErrors.ifAllowed(() -> reads.nodes(MOST_NODES));
        this.apiServers = readApiServerAddresses(reads);
    }

    private static Optional<LeaseRecord> readLease(KubernetesClient client, String namespace, String name) {
        return ApiErrors.ifAllowed(() -> new ApiReader(client).lease(namespace, name)).orElse(Optional.empty());
    }

    private static List<String> readApiServerAddresses(ClusterReads reads) {
        String path = "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices/kubernetes";
        Optional<JsonNode> slice = reads.jsonIfAllowed(path);
        if (slice.isEmpty()) {
            return List.of();
        }
        JsonNode endpoints = slice.get().path("endpoints");
        return endpoints.valueStream().map(endpoint -> endpoint.at("/addresses/0").asText()).toList();
    }

    /** The estimate for a workload's holder, or the longest for a persistent set. Empty without a guarded pod on a node, and for a cron job. */
    public Optional<OutageEstimate> estimate(GuardTarget target, Controller controller) {
        return holders(target, controller).stream()
                .map(OutageEstimator::estimate)
                .max(Comparator.comparing(OutageEstimate::total, Delay.BY_LENGTH));
    }

    List<OutageFacts> holders(GuardTarget target, Controller controller) {
        return placements(target).stream().map(placement -> facts(target, placement, controller)).toList();
    }

    List<Placement> placements(GuardTarget target) {
        List<Placement> placements = new ArrayList<>();
        target.podsByLease().forEach((name, pods) -> {
            List<Pod> placed = pods.stream().filter(pod -> pod.getSpec().getNodeName() != null).toList();
            if (!placed.isEmpty() && target.key().kind() != WorkloadKind.CRON_JOB) {
                Optional<LeaseRecord> record = leases.apply(target.key().namespace(), name);
                Optional<LeaseView> lease = record.map(this::view);
                placements.add(new Placement(findHolderOrFirst(placed, lease), placed, lease));
            }
        });
        return placements;
    }

    private LeaseView view(LeaseRecord record) {
        ServerEpoch server = LockRecords.serverOf(record).orElse(null);
        if (server == null) {
            return LeaseView.at(record, now);
        }
        return LeaseView.ofLock(record,
                leases.apply(ServerEpoch.NAMESPACE, server.lease()).map(found -> LeaseView.at(found, now)));
    }

    private static Pod findHolderOrFirst(List<Pod> pods, Optional<LeaseView> lease) {
        for (Pod pod : pods) {
            if (lease.isPresent() && lease.get().isHeldBy(pod)) {
                return pod;
            }
        }
        return pods.getFirst();
    }

    OutageFacts facts(GuardTarget target, Placement placement, Controller controller) {
        Pod holder = placement.holder;
        LeaseView lease = placement.lease.orElse(null);
        String holderNode = holder.getSpec().getNodeName();
        Set<String> lost = lostWith(holderNode);
        Optional<Pod> standby = findSurvivingStandby(placement.pods, lost);
        List<Node> accepting = standby.isPresent()
                ? findNodeOf(standby.get())
                : NodeFit.othersAccepting(holder, listedNodes());
        PodStorage volumes = storage.apply(holder, controller.classifier());
        boolean leaseIsPaused = lease != null && !lease.record().get(LeaseRecord.Field.PAUSED).isEmpty();
        boolean paused = target.pause().isPresent() || leaseIsPaused;
        boolean pinned = target.pinned().getAsBoolean();
        OutageFacts.Storage storageFacts = readStorageFacts(holder, volumes, accepting);
        Candidates candidates = standby.isPresent()
                ? candidates(accepting, volumes)
                : candidatesWithRoom(holder, accepting, volumes);
        boolean clearable = lease == null || lease.witnessed().isClearableWithout(lost);
        Optional<String> blockingOrdinal = target.set().isPresent()
                ? target.blockingOrdinal(holder, _ -> false)
                : Optional.empty();
        return new OutageFacts(holder, standby, target.injected().isPresent(), paused, pinned, controller,
                storageFacts, candidates, hostsApiServer(holderNode), clearable, blockingOrdinal);
    }

    private static Optional<Pod> findSurvivingStandby(List<Pod> pods, Set<String> lostNodes) {
        for (Pod pod : pods) {
            if (GuardedPod.isAtGate(pod) && !lostNodes.contains(pod.getSpec().getNodeName())) {
                return Optional.of(pod);
            }
        }
        return Optional.empty();
    }

    /** Empty if that node was not listed. */
    private List<Node> findNodeOf(Pod pod) {
        String name = pod.getSpec().getNodeName();
        return listedNodes().stream().filter(node -> node.getMetadata().getName().equals(name)).toList();
    }

    /** A node, and those that are silent already. */
    Set<String> lostWith(String name) {
        Set<String> lost = new HashSet<>(Set.of(name));
        for (Node node : listedNodes()) {
            NodeView view = NodeView.of(node);
            if (view.isSilent()) {
                lost.add(view.name());
            }
        }
        return lost;
    }

    /** The nodes of an embedded cluster all have one address. */
    boolean hostsApiServer(String name) {
        List<String> hosts = new ArrayList<>();
        for (Node node : listedNodes()) {
            if (hasAllApiServerAddresses(node)) {
                hosts.add(node.getMetadata().getName());
            }
        }
        return listedNodes().size() > 1 && hosts.equals(List.of(name));
    }

    private boolean hasAllApiServerAddresses(Node node) {
        if (node.getStatus() == null || apiServers.isEmpty()) {
            return false;
        }
        List<String> addresses = node.getStatus().getAddresses().stream().map(NodeAddress::getAddress).toList();
        return addresses.containsAll(apiServers);
    }

    private OutageFacts.Storage readStorageFacts(Pod holder, PodStorage volumes, List<Node> accepting) {
        Set<String> unreachable = new HashSet<>();
        for (PersistentVolume volume : volumes.persistentVolumes()) {
            if (!isSample() && !accepting.isEmpty()
                    && accepting.stream().noneMatch(node -> NodeFit.reaches(node, volume))) {
                unreachable.add(volume.getMetadata().getName());
            }
        }
        List<String> loneAttachers = List.of();
        if (volumes.volumes().stream().anyMatch(ClassifiedVolume::isMovable)) {
            loneAttachers = loneAttachersByNode.computeIfAbsent(holder.getSpec().getNodeName(),
                    node -> ApiErrors.ifAllowed(() -> readLoneAttachers(node)).orElse(List.of()));
        }
        return new OutageFacts.Storage(volumes, unreachable, loneAttachers);
    }

    private List<String> readLoneAttachers(String node) {
        List<String> names = new ArrayList<>();
        for (Pod pod : reads.podsOn(node)) {
            if (!new PodFacts(pod).ended() && isCsiController(pod) && !hasReplicaElsewhere(pod)) {
                names.add(pod.getMetadata().getNamespace() + "/" + pod.getMetadata().getName());
            }
        }
        return List.copyOf(names);
    }

    /** A CSI controller is recognised by its external-attacher. Nothing in its pod says which driver it serves. */
    private static boolean isCsiController(Pod pod) {
        return pod.getSpec().getContainers().stream()
                .anyMatch(container -> (container.getName() + " " + container.getImage()).contains("attacher"));
    }

    private boolean hasReplicaElsewhere(Pod pod) {
        String namespace = pod.getMetadata().getNamespace();
        List<Pod> running = client.pods().inNamespace(namespace).withField("status.phase", "Running").list().getItems();
        List<OwnerReference> owners = pod.getMetadata().getOwnerReferences();
        for (Pod other : running) {
            boolean onOtherNode = !pod.getSpec().getNodeName().equals(other.getSpec().getNodeName());
            if (onOtherNode && !Collections.disjoint(owners, other.getMetadata().getOwnerReferences())) {
                return true;
            }
        }
        return false;
    }

    Candidates candidatesWithRoom(Pod pod, List<Node> accepting, PodStorage volumes) {
        Candidates candidates = candidates(accepting, volumes);
        if (candidates instanceof Candidates.Known(List<Node> fitting) && !fitting.isEmpty()
                && fitting.size() <= MOST_CHECKED_FOR_ROOM && !isSample()) {
            Function<String, List<Pod>> podsOn = node -> podsByNode.computeIfAbsent(node, reads::podsOn);
            Optional<String> full = ApiErrors.ifAllowed(() -> NodeFit.whyNoOtherNode(pod, volumes, fitting, podsOn))
                    .orElse(Optional.empty());
            if (full.isPresent()) {
                return new Candidates.Full(full.get());
            }
        }
        return candidates;
    }

    private Candidates candidates(List<Node> accepting, PodStorage volumes) {
        if (nodes.isEmpty()) {
            return new Candidates.Unknown("this account may not list nodes");
        }
        List<Node> fitting = accepting.stream().filter(node -> NodeFit.reachesAll(node, volumes)).toList();
        return fitting.isEmpty() && isSample()
                ? new Candidates.Unknown("only the first " + MOST_NODES + " nodes were read")
                : new Candidates.Known(fitting);
    }

    List<Node> listedNodes() {
        return nodes.orElse(List.of());
    }

    private boolean isSample() {
        return listedNodes().size() == MOST_NODES;
    }

    /** Whether the template of a pod's owner names a node. The pod itself does not tell, because every scheduled pod names one. */
    public static boolean isPinned(KubernetesClient client, Pod pod) {
        ClusterReads reads = ClusterReads.of(new ApiReader(client));
        for (OwnerReference reference : pod.getMetadata().getOwnerReferences()) {
            if (!"apps/v1".equals(reference.getApiVersion())) {
                continue;
            }
            String plural = reference.getKind().toLowerCase(Locale.ROOT) + "s";
            Optional<JsonNode> owner = reads.jsonIfAllowed(
                    "/apis/apps/v1/namespaces/" + pod.getMetadata().getNamespace() + "/" + plural + "/"
                            + reference.getName());
            if (owner.isPresent() && !owner.get().at("/spec/template/spec/nodeName").asText().isEmpty()) {
                return true;
            }
        }
        return false;
    }
}
