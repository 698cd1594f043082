package dev.highlander.workloads.internal.guard.outage;

import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.workloads.guard.GuardedPod;
import dev.highlander.workloads.internal.guard.failover.ClusterReads;
import dev.highlander.workloads.internal.guard.failover.StorageReader;
import dev.highlander.workloads.internal.guard.failover.lease.GuardTarget;
import dev.highlander.workloads.internal.guard.failover.lease.LeaseView;
import dev.highlander.workloads.internal.guard.failover.placement.NodeFit;
import dev.highlander.workloads.internal.guard.failover.placement.NodeView;
import dev.highlander.workloads.internal.guard.outage.OutageFacts.Candidates;
import dev.highlander.workloads.internal.guard.outage.OutageFacts.Controller;
import dev.highlander.workloads.internal.guard.outage.OutagePart.Delay;
import dev.highlander.workloads.internal.guard.storage.ClassifiedVolume;
import dev.highlander.workloads.internal.guard.storage.PodStorage;
import dev.highlander.workloads.internal.guard.storage.VolumeClassifier;
import dev.highlander.workloads.internal.pipeline.apply.ApiErrors;
import dev.highlander.workloads.internal.pipeline.apply.ApiReader;
import dev.highlander.workloads.report.PodFacts;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeAddress;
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
        this(client, now,
                (namespace, name) -> ApiErrors.ifAllowed(() -> new ApiReader(client).lease(namespace, name))
                        .flatMap(found -> found),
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
        this.apiServers = reads.jsonIfAllowed("/apis/discovery.k8s.io/v1/namespaces/default/endpointslices/kubernetes")
                .stream().flatMap(slice -> slice.path("endpoints").valueStream())
                .map(endpoint -> endpoint.at("/addresses/0").asText()).toList();
    }

    /** The estimate for a workload's holder, or the longest for a persistent set. Empty without a guarded pod on a node, and for a cron job. */
    public Optional<OutageEstimate> estimate(GuardTarget target, Controller controller) {
        return holders(target, controller).stream().map(OutageEstimator::estimate)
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
                Optional<LeaseView> lease = leases.apply(target.key().namespace(), name)
                        .map(record -> LeaseView.at(record, now));
                Pod holder = placed.stream().filter(pod -> lease.isPresent() && lease.get().isHeldBy(pod)).findFirst()
                        .orElse(placed.getFirst());
                placements.add(new Placement(holder, placed, lease));
            }
        });
        return placements;
    }

    OutageFacts facts(GuardTarget target, Placement placement, Controller controller) {
        Pod holder = placement.holder;
        Optional<LeaseView> lease = placement.lease;
        String home = holder.getSpec().getNodeName();
        Set<String> lost = lostWith(home);
        Optional<Pod> standby = placement.pods.stream().filter(pod -> GuardedPod.isAtGate(pod)
                && !lost.contains(pod.getSpec().getNodeName())).findFirst();
        List<Node> accepting = standby.isEmpty()
                ? NodeFit.othersAccepting(holder, listedNodes())
                : listedNodes().stream()
                        .filter(node -> node.getMetadata().getName().equals(standby.get().getSpec().getNodeName()))
                        .toList();
        PodStorage volumes = storage.apply(holder, controller.classifier());
        return new OutageFacts(holder, standby, target.injected().isPresent(),
                target.pause().isPresent()
                        || lease.filter(view -> !view.record().get(LeaseRecord.Field.PAUSED).isEmpty()).isPresent(),
                target.pinned().getAsBoolean(), controller, storage(holder, volumes, accepting),
                standby.isPresent() ? candidates(accepting, volumes) : candidatesWithRoom(holder, accepting, volumes),
                hostsApiServer(home),
                lease.isEmpty() || lease.get().witnessed().isClearableWithout(lost),
                target.set().flatMap(_ -> target.blockingOrdinal(holder, _ -> false)));
    }

    /** A node, and those that are silent already. */
    Set<String> lostWith(String name) {
        Set<String> lost = new HashSet<>(Set.of(name));
        listedNodes().stream().map(NodeView::of).filter(NodeView::isSilent).forEach(node -> lost.add(node.name()));
        return lost;
    }

    /** The nodes of an embedded cluster all have one address. */
    boolean hostsApiServer(String name) {
        List<String> hosts = listedNodes().stream()
                .filter(node -> node.getStatus() != null && !apiServers.isEmpty() && node.getStatus().getAddresses()
                        .stream().map(NodeAddress::getAddress).toList().containsAll(apiServers))
                .map(node -> node.getMetadata().getName()).toList();
        return listedNodes().size() > 1 && hosts.equals(List.of(name));
    }

    private OutageFacts.Storage storage(Pod holder, PodStorage volumes, List<Node> accepting) {
        Set<String> unreachable = new HashSet<>();
        for (PersistentVolume volume : volumes.persistentVolumes()) {
            if (!isSample() && !accepting.isEmpty()
                    && accepting.stream().noneMatch(node -> NodeFit.reaches(node, volume))) {
                unreachable.add(volume.getMetadata().getName());
            }
        }
        boolean moves = volumes.volumes().stream().anyMatch(ClassifiedVolume::isMovable);
        return new OutageFacts.Storage(volumes, unreachable,
                moves
                        ? loneAttachersByNode.computeIfAbsent(holder.getSpec().getNodeName(),
                                node -> ApiErrors.ifAllowed(() -> loneAttachers(node)).orElse(List.of()))
                        : List.of());
    }

    /** A CSI controller is recognised by its external-attacher. Nothing in its pod says which driver it serves. */
    private List<String> loneAttachers(String node) {
        return reads.podsOn(node).stream()
                .filter(pod -> !new PodFacts(pod).ended() && pod.getSpec().getContainers().stream()
                        .anyMatch(container -> (container.getName() + " " + container.getImage()).contains("attacher")))
                .filter(pod -> !hasReplicaElsewhere(pod))
                .map(pod -> pod.getMetadata().getNamespace() + "/" + pod.getMetadata().getName()).toList();
    }

    private boolean hasReplicaElsewhere(Pod pod) {
        return client.pods().inNamespace(pod.getMetadata().getNamespace()).withField("status.phase", "Running").list()
                .getItems().stream()
                .anyMatch(other -> !pod.getSpec().getNodeName().equals(other.getSpec().getNodeName()) && !Collections
                        .disjoint(pod.getMetadata().getOwnerReferences(), other.getMetadata().getOwnerReferences()));
    }

    Candidates candidatesWithRoom(Pod pod, List<Node> accepting, PodStorage volumes) {
        Candidates candidates = candidates(accepting, volumes);
        if (candidates instanceof Candidates.Known(List<Node> fitting) && !fitting.isEmpty()
                && fitting.size() <= MOST_CHECKED_FOR_ROOM && !isSample()) {
            Optional<String> full = ApiErrors.ifAllowed(() -> NodeFit.whyNoOtherNode(pod, volumes, fitting,
                    node -> podsByNode.computeIfAbsent(node, reads::podsOn))).flatMap(why -> why);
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
        return pod.getMetadata().getOwnerReferences().stream().filter(owner -> "apps/v1".equals(owner.getApiVersion()))
                .flatMap(owner -> reads.jsonIfAllowed("/apis/apps/v1/namespaces/" + pod.getMetadata().getNamespace()
                        + "/" + owner.getKind().toLowerCase(Locale.ROOT) + "s/" + owner.getName()).stream())
                .anyMatch(owner -> !owner.at("/spec/template/spec/nodeName").asText().isEmpty());
    }

}
