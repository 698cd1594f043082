package dev.highlander.workloads.internal.guard.failover;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.internal.guard.failover.lease.LeaseView;
import dev.highlander.workloads.internal.guard.failover.lease.ObservedLease;
import dev.highlander.workloads.internal.guard.failover.lease.Volumes;
import dev.highlander.workloads.internal.guard.failover.placement.NodeView;
import dev.highlander.workloads.internal.guard.storage.ClassifiedVolume;
import dev.highlander.workloads.internal.guard.storage.CsiVolume;
import dev.highlander.workloads.internal.guard.storage.PodStorage;
import dev.highlander.workloads.internal.guard.storage.VolumeAttachment;
import dev.highlander.workloads.internal.pipeline.cache.WorkloadMemory;
import dev.highlander.workloads.report.PodFacts;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Classifies the volumes of a workload's pods, and finds the nodes that still have those which a new pod waits for. Thread-safe for different workloads. */
final class VolumeReader {
    private final ClusterCache cache;
    private final NodeHeartbeats heartbeats;
    /** For each workload that waits for a volume, the uids of the pods that keep it on a lost node. They may belong to other workloads. */
    private final Map<WorkloadKey, Set<String>> blockers;

    VolumeReader(ClusterCache cache, NodeHeartbeats heartbeats, WorkloadMemory memory) {
        this.cache = cache;
        this.heartbeats = heartbeats;
        this.blockers = memory.newMap();
    }

    /** The storage of every pod that has a node, without attachments. While the holder is ready, that only serves a warning. */
    Volumes classify(List<ObservedLease> leases) {
        Map<String, PodStorage> byPod = new HashMap<>();
        for (ObservedLease lease : leases) {
            boolean healthy = lease.view().liveHolder().isPresent()
                    && lease.holderPod().filter(holder -> new PodFacts(holder).ready()).isPresent();
            for (Pod pod : lease.pods()) {
                if (pod.getSpec().getNodeName() != null) {
                    Duration maxAge = Volumes.areMountedBy(pod) ? ClusterCache.FRESH : ClusterCache.RECENT;
                    byPod.put(pod.getMetadata().getUid(),
                            cache.storage(pod, pod.getSpec().getNodeName(), healthy ? ClusterCache.STALE : maxAge));
                }
            }
        }
        if (byPod.values().stream().flatMap(pod -> pod.volumes().stream()).anyMatch(ClassifiedVolume::isMovable)) {
            heartbeats.watch();
        }
        return new Volumes(byPod, Map.of(), Set.of());
    }

    /** Adds where the volumes of waiting pods are attached, and which pods block a move. */
    Volumes addAttachments(WorkloadKey key, List<ObservedLease> leases, Volumes volumes) {
        blockers.remove(key);
        Map<String, List<Volumes.Attachment>> awaited = new HashMap<>();
        for (ObservedLease lease : leases) {
            for (Pod waiting : lease.awaitingVolumes()) {
                awaited.put(waiting.getMetadata().getUid(), awaitedBy(waiting, volumes.of(waiting), lease));
            }
        }
        Set<String> blocking = awaited.values().stream().flatMap(List::stream)
                .filter(attachment -> attachment.nodeLost() && attachment.volume().isMovable())
                .flatMap(attachment -> attachment.users().stream()).map(user -> user.getMetadata().getUid())
                .collect(Collectors.toSet());
        if (!blocking.isEmpty()) {
            blockers.put(key, blocking);
        }
        return new Volumes(volumes.storage(), awaited,
                blockers.values().stream().flatMap(Set::stream).collect(Collectors.toSet()));
    }

    /** The volumes are classified again for each old node, because only the attachment there can show that the driver's detach does nothing. */
    private List<Volumes.Attachment> awaitedBy(Pod waiting, PodStorage storage, ObservedLease lease) {
        Set<String> nodes = new TreeSet<>();
        disks(storage).forEach(disk -> nodes.addAll(cache.nodesOf(disk.volume())));
        lease.view().loss().map(LeaseView.Loss::node).filter(node -> !node.isEmpty()).ifPresent(nodes::add);
        lease.awaitingVolumes().forEach(pod -> nodes.remove(pod.getSpec().getNodeName()));
        return nodes.stream().flatMap(node -> disks(cache.storage(waiting, node, ClusterCache.RECENT))
                .flatMap(disk -> attachment(disk, cache.node(node, ClusterCache.FRESH)).stream())).toList();
    }

    /** Empty if the disk has left that node. */
    private Optional<Volumes.Attachment> attachment(ClassifiedVolume disk, NodeView node) {
        CsiVolume csi = disk.volume().csi().orElseThrow();
        CsiVolume entry = Stream.concat(node.volumesInUse().stream(), node.volumesAttached().stream())
                .filter(csi::isListedAs).findFirst().orElse(csi);
        boolean inUse = node.volumesInUse().contains(entry);
        Optional<VolumeAttachment> object = cache.attachment(entry, node.name());
        if (!inUse && object.isEmpty()) {
            return Optional.empty();
        }
        String marker = NodeMarkers.name(entry, node.name());
        return Optional.of(new Volumes.Attachment(disk, node, !node.isReady() || heartbeats.isOverdue(node.name()),
                entry, inUse, object, cache.usersOf(entry, node.name()),
                cache.podsOn(node.name()).stream().anyMatch(pod -> marker.equals(pod.getMetadata().getName()))));
    }

    private static Stream<ClassifiedVolume> disks(PodStorage storage) {
        return storage.volumes().stream()
                .filter(each -> each.volume().csi().isPresent() && each.volume().needsDetach());
    }
}
