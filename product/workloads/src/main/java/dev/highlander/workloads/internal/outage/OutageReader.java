package dev.highlander.workloads.internal.outage;

import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.workloads.guard.Switchover;
import dev.highlander.workloads.guard.internal.outage.OutageEstimate;
import dev.highlander.workloads.guard.internal.outage.OutageEstimator;
import dev.highlander.workloads.guard.internal.outage.OutageFacts;
import dev.highlander.workloads.guard.internal.outage.OutageFacts.Candidates;
import dev.highlander.workloads.guard.internal.outage.OutageFacts.Claim;
import dev.highlander.workloads.guard.internal.outage.OutageFacts.Controller;
import dev.highlander.workloads.internal.apply.ApiReader;
import dev.highlander.workloads.internal.guard.model.GuardTarget;
import dev.highlander.workloads.internal.guard.model.LeaseView;
import dev.highlander.workloads.internal.guard.model.NodeFit;
import dev.highlander.workloads.internal.guard.model.NodeView;
import dev.highlander.workloads.internal.guard.model.VolumeView;
import dev.highlander.workloads.report.PodFacts;
import io.fabric8.kubernetes.api.model.AttachedVolume;
import io.fabric8.kubernetes.api.model.ListOptionsBuilder;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeList;
import io.fabric8.kubernetes.api.model.NodeStatus;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimSpec;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import dev.highlander.workloads.guard.internal.CsiVolume;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Estimates outages from what a client may read; what it may not is unknown. It lists the nodes once, so it is for one moment. Not thread-safe. */
public final class OutageReader {
    private static final int FORBIDDEN = 403;
    private static final long MOST_NODES = 100;

    private final KubernetesClient client;
    private final Instant now;
    private Optional<NodeList> nodes = Optional.empty();
    private boolean nodesRead;

    public OutageReader(KubernetesClient client, Instant now) {
        this.client = client;
        this.now = now;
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
        Optional<LeaseView> lease = ifAllowed(() -> new ApiReader(client).lease(target.key().namespace(), leaseName))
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
        List<Node> accepting = listedNodes().stream().filter(node -> standby.map(pod -> runsOn(pod, node))
                .orElseGet(() -> !runsOn(holder, node) && accepts(node, holder))).toList();
        List<Claim> claims = VolumeView.claimsOf(holder).stream().distinct().filter(_ -> standby.isEmpty())
                .map(name -> claim(holder, name, accepting)).toList();
        return Optional.of(new OutageFacts(holder, standby, target.injected().isPresent(),
                target.pause().isPresent()
                        || lease.filter(view -> !view.record().get(LeaseRecord.Field.PAUSED).isEmpty()).isPresent(),
                target.pinned().getAsBoolean(), controller, claims, candidates(accepting, claims)));
    }

    private Claim claim(Pod holder, String name, List<Node> accepting) {
        Optional<Optional<PersistentVolumeClaim>> claim = ifAllowed(
                () -> new ApiReader(client).get(PersistentVolumeClaim.class, holder.getMetadata().getNamespace(),
                        name));
        if (claim.flatMap(found -> found).isEmpty()) {
            return new Claim.Unknown(name, List.of(),
                    claim.isEmpty() ? "this account may not get persistentvolumeclaims" : "it does not exist");
        }
        PersistentVolumeClaimSpec spec = claim.get().get().getSpec();
        Optional<Optional<PersistentVolume>> read = ifAllowed(() -> Optional.ofNullable(spec.getVolumeName())
                .filter(bound -> !bound.isEmpty()).map(bound -> client.persistentVolumes().withName(bound).get()));
        return read.flatMap(found -> found)
                .<Claim>map(volume -> new Claim.Bound(name, spec.getAccessModes(), volume, isAttached(holder, volume),
                        isSample() || accepting.isEmpty()
                                || accepting.stream().anyMatch(node -> NodeFit.reaches(node, volume))))
                .orElseGet(() -> new Claim.Unknown(name, spec.getAccessModes(),
                        read.isEmpty() ? "this account may not get persistentvolumes" : "it has no volume"));
    }

    /** A node's status lists every attachable volume that one of its running pods uses. */
    private boolean isAttached(Pod holder, PersistentVolume volume) {
        Optional<CsiVolume> csi = CsiVolume.of(volume).filter(_ -> new PodFacts(holder).running());
        Optional<NodeStatus> status = listedNodes().stream().filter(node -> runsOn(holder, node)).findFirst()
                .map(Node::getStatus);
        return csi.isEmpty() || status.isEmpty() || volume.getSpec().getCsi() == null
                || Stream.concat(status.get().getVolumesInUse().stream(),
                        status.get().getVolumesAttached().stream().map(AttachedVolume::getName))
                        .flatMap(entry -> CsiVolume.parse(entry).stream()).anyMatch(csi.get()::mayBe);
    }

    private Candidates candidates(List<Node> accepting, List<Claim> claims) {
        if (nodes().isEmpty()) {
            return new Candidates.Unknown("this account may not list nodes");
        }
        List<Node> fitting = accepting.stream().filter(node -> claims.stream()
                .allMatch(claim -> !(claim instanceof Claim.Bound bound) || NodeFit.reaches(node, bound.volume())))
                .toList();
        return fitting.isEmpty() && isSample()
                ? new Candidates.Unknown("only the first " + MOST_NODES + " nodes were read")
                : new Candidates.Known(fitting);
    }

    private List<Node> listedNodes() {
        return nodes().map(NodeList::getItems).orElse(List.of());
    }

    private boolean isSample() {
        return nodes().map(list -> list.getMetadata().getContinue()).filter(token -> !token.isEmpty()).isPresent();
    }

    private Optional<NodeList> nodes() {
        if (!nodesRead) {
            nodes = ifAllowed(() -> client.nodes().list(new ListOptionsBuilder().withLimit(MOST_NODES).build()));
            nodesRead = true;
        }
        return nodes;
    }

    private static boolean accepts(Node node, Pod pod) {
        return NodeFit.accepts(
                new NodeView(node.getMetadata().getName(), Optional.of(node), Duration.ZERO, Optional.empty()), pod);
    }

    private static boolean runsOn(Pod pod, Node node) {
        return node.getMetadata().getName().equals(pod.getSpec().getNodeName());
    }

    /** Empty if the request is forbidden. */
    public static <T> Optional<T> ifAllowed(Supplier<T> request) {
        try {
            return Optional.of(request.get());
        } catch (KubernetesClientException e) {
            if (e.getCode() != FORBIDDEN) {
                throw e;
            }
            return Optional.empty();
        }
    }
}
