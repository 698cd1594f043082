package dev.highlander.workloads.internal.guard.observe;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.workloads.guard.internal.CsiVolume;
import dev.highlander.workloads.internal.guard.model.LeaseView;
import dev.highlander.workloads.internal.guard.model.NodeView;
import dev.highlander.workloads.internal.guard.model.Nodes;
import dev.highlander.workloads.internal.guard.model.ObservedLease;
import dev.highlander.workloads.internal.guard.model.VolumeView;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Reads the volumes of a holder on a silent node, and those that a new pod waits for. Thread-safe. */
final class VolumeReader {
    private final ClusterReads reads;
    private final List<String> fencingDrivers;
    private final AttachmentIndex index;
    private final VolumeUsers users;

    /** {@code fencingDrivers} are the CSI drivers that are known to cut a node off when they detach. */
    VolumeReader(ClusterReads reads, List<String> fencingDrivers, TimeSource time) {
        this.reads = reads;
        this.fencingDrivers = fencingDrivers;
        this.index = new AttachmentIndex(reads, fencingDrivers, time);
        this.users = new VolumeUsers(reads, time);
    }

    /** Whether a pod may be waiting for a volume that can be moved for it. */
    boolean isAwaited(ObservedLease lease) {
        return !fencingDrivers.isEmpty() && !lease.awaitingVolumes().isEmpty();
    }

    Map<String, VolumeView> read(String namespace, List<ObservedLease> leases, Nodes nodes) {
        Map<String, VolumeView> volumes = new TreeMap<>();
        for (ObservedLease lease : leases) {
            NodeReader.strandedHolder(lease, nodes).map(VolumeView::claimsOf).orElse(List.of())
                    .forEach(claim -> volumes.put(claim, ofHolder(namespace, claim)));
            if (isAwaited(lease)) {
                lease.awaitingVolumes().forEach(pod -> VolumeView.claimsOf(pod)
                        .forEach(claim -> volumes.computeIfAbsent(claim, _ -> awaited(namespace, claim, lease))));
            }
        }
        return volumes;
    }

    /** Under the ClusterRole of an earlier version, only a controller with fencing drivers may read volumes. */
    private VolumeView ofHolder(String namespace, String name) {
        Optional<PersistentVolumeClaim> claim = reads.claim(namespace, name);
        try {
            return view(name, claim, claim.flatMap(reads::volumeOf));
        } catch (KubernetesClientException e) {
            if (e.getCode() != 403) {
                throw e;
            }
            return view(name, claim, Optional.empty());
        }
    }

    private VolumeView awaited(String namespace, String name, ObservedLease lease) {
        Optional<PersistentVolumeClaim> claim = reads.claim(namespace, name);
        VolumeView view = view(name, claim, claim.flatMap(reads::volumeOf));
        if (!view.fencing() || view.needsNoDetach()) {
            return view;
        }
        PersistentVolume bound = view.volume().orElseThrow();
        CsiVolume volume = CsiVolume.of(bound).orElseThrow();
        List<String> waiting = lease.awaitingVolumes().stream().map(pod -> pod.getSpec().getNodeName()).toList();
        return new VolumeView(name, view.accessModes(), view.volume(), true, Stream
                .concat(lease.view().loss().map(LeaseView.Loss::node).stream(),
                        index.nodesOf(bound.getMetadata().getName(), volume).stream())
                .distinct().filter(node -> !node.isEmpty() && !waiting.contains(node))
                .flatMap(node -> attachment(reads.nodeView(node), volume).stream()).toList());
    }

    /** Empty if nothing is left to do on that node: Kubernetes detaches a volume that is not in use by itself. */
    private Optional<VolumeView.Attachment> attachment(NodeView node, CsiVolume volume) {
        CsiVolume listed = Stream.concat(node.volumesInUse().stream(), node.volumesAttached().stream())
                .filter(volume::isListedAs).findFirst().orElse(volume);
        boolean inUse = node.volumesInUse().contains(listed);
        Optional<String> uid = node.isReady()
                ? Optional.empty()
                : reads.json(AttachmentIndex.PATH + "/" + listed.attachmentName(node.name())).map(found -> found.path("metadata"))
                        .filter(metadata -> !metadata.has("deletionTimestamp")).map(metadata -> metadata.path("uid").asText());
        return inUse || uid.isPresent()
                ? Optional.of(new VolumeView.Attachment(node, listed, inUse, uid, reads.heartbeat(node.name()),
                        users.on(node.name(), listed)))
                : Optional.empty();
    }

    private VolumeView view(String name, Optional<PersistentVolumeClaim> claim, Optional<PersistentVolume> volume) {
        return new VolumeView(name, claim.map(found -> found.getSpec().getAccessModes()).orElse(List.of()), volume,
                volume.flatMap(CsiVolume::of).filter(csi -> fencingDrivers.contains(csi.driver())).isPresent(), List.of());
    }
}
