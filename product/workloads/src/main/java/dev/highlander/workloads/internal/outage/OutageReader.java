package dev.highlander.workloads.internal.outage;

import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.workloads.guard.Switchover;
import dev.highlander.workloads.internal.apply.ApiErrors;
import dev.highlander.workloads.internal.apply.ApiReader;
import dev.highlander.workloads.internal.failover.ClusterReads;
import dev.highlander.workloads.internal.failover.StorageReader;
import dev.highlander.workloads.internal.failover.lease.GuardTarget;
import dev.highlander.workloads.internal.failover.lease.LeaseView;
import dev.highlander.workloads.internal.failover.placement.NodeFit;
import dev.highlander.workloads.internal.failover.placement.NodeView;
import dev.highlander.workloads.internal.outage.OutageFacts.Candidates;
import dev.highlander.workloads.internal.outage.OutageFacts.Controller;
import dev.highlander.workloads.internal.storage.ClassifiedVolume;
import dev.highlander.workloads.internal.storage.PodStorage;
import dev.highlander.workloads.report.PodFacts;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeAddress;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** Estimates outages from what a client may read; what it may not is unknown. It lists the nodes once, so it is for one moment. */
public final class OutageReader {
    private static final int MOST_NODES = 100;

    private final KubernetesClient client;
    private final Instant now;
    private final Optional<List<Node>> nodes;
    private final List<String> apiServers;

    public OutageReader(KubernetesClient client, Instant now) {
        this.client = client;
        this.now = now;
        ClusterReads reads = ClusterReads.of(new ApiReader(client));
        this.nodes = ApiErrors.ifAllowed(() -> reads.nodes(MOST_NODES));
        this.apiServers = reads.jsonIfAllowed("/apis/discovery.k8s.io/v1/namespaces/default/endpointslices/kubernetes")
                .stream().flatMap(slice -> slice.path("endpoints").valueStream())
                .map(endpoint -> endpoint.at("/addresses/0").asText()).toList();
    }

    /** The estimate for a workload's holder, or the longest for a persistent set. Empty without a guarded pod on a node, and for a cron job. */
    public Optional<OutageEstimate> estimate(GuardTarget target, Controller controller) {
        return target.podsByLease().entrySet().stream().filter(_ -> target.key().kind() != WorkloadKind.CRON_JOB)
                .flatMap(lease -> facts(target, lease.getKey(), lease.getValue(), controller).stream())
                .map(OutageEstimator::estimate)
                .max(Comparator.comparing((OutageEstimate estimate) -> estimate.total().rest())
                        .thenComparing(estimate -> estimate.total().most()));
    }

    private Optional<OutageFacts> facts(GuardTarget target, String leaseName, List<Pod> pods, Controller controller) {
        Optional<LeaseView> lease = ApiErrors
                .ifAllowed(() -> new ApiReader(client).lease(target.key().namespace(), leaseName))
                .flatMap(found -> found).map(record -> LeaseView.at(record, now));
        List<Pod> placed = pods.stream().filter(pod -> pod.getSpec().getNodeName() != null).toList();
        Optional<Pod> found = placed.stream().filter(pod -> lease.filter(view -> view.isHeldBy(pod)).isPresent())
                .findFirst().or(() -> placed.stream().findFirst());
        if (found.isEmpty()) {
            return Optional.empty();
        }
        Pod holder = found.get();
        Optional<Pod> standby = placed.stream().filter(pod -> Switchover.isAtGate(pod)
                && !pod.getSpec().getNodeName().equals(holder.getSpec().getNodeName())).findFirst();
        List<Node> accepting = standby.isEmpty()
                ? NodeFit.othersAccepting(holder, listedNodes())
                : listedNodes().stream()
                        .filter(node -> node.getMetadata().getName().equals(standby.get().getSpec().getNodeName()))
                        .toList();
        PodStorage volumes = new StorageReader(client, controller.classifier()).read(holder);
        return Optional.of(new OutageFacts(holder, standby, target.injected().isPresent(),
                target.pause().isPresent()
                        || lease.filter(view -> !view.record().get(LeaseRecord.Field.PAUSED).isEmpty()).isPresent(),
                target.pinned().getAsBoolean(), controller, storage(holder, volumes, accepting),
                candidates(accepting, volumes), hostsApiServer(holder),
                lease.isEmpty() || lease.get().witnessed().isClearableWithout(lostWith(holder))));
    }

    /** The holder's node, and those that are silent already. */
    private Set<String> lostWith(Pod holder) {
        Set<String> lost = new HashSet<>(Set.of(holder.getSpec().getNodeName()));
        listedNodes().stream().map(NodeView::of).filter(NodeView::isSilent).forEach(node -> lost.add(node.name()));
        return lost;
    }

    /** The nodes of an embedded cluster all have one address. */
    private boolean hostsApiServer(Pod holder) {
        List<String> hosts = listedNodes().stream()
                .filter(node -> node.getStatus() != null && !apiServers.isEmpty() && node.getStatus().getAddresses()
                        .stream().map(NodeAddress::getAddress).toList().containsAll(apiServers))
                .map(node -> node.getMetadata().getName()).toList();
        return listedNodes().size() > 1 && hosts.equals(List.of(holder.getSpec().getNodeName()));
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
                        ? ApiErrors.ifAllowed(() -> loneAttachers(holder.getSpec().getNodeName())).orElse(List.of())
                        : List.of());
    }

    /** A CSI controller is recognised by its external-attacher. Nothing in its pod says which driver it serves. */
    private List<String> loneAttachers(String node) {
        return client.pods().inAnyNamespace().withField("spec.nodeName", node).list().getItems().stream()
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

    private Candidates candidates(List<Node> accepting, PodStorage volumes) {
        if (nodes.isEmpty()) {
            return new Candidates.Unknown("this account may not list nodes");
        }
        List<Node> fitting = accepting.stream().filter(node -> NodeFit.reachesAll(node, volumes)).toList();
        return fitting.isEmpty() && isSample()
                ? new Candidates.Unknown("only the first " + MOST_NODES + " nodes were read")
                : new Candidates.Known(fitting);
    }

    private List<Node> listedNodes() {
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
