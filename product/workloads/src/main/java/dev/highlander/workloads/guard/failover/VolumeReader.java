package dev.highlander.workloads.guard.failover;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.base.api.ApiErrors;
import dev.highlander.workloads.base.api.WorkloadMemory;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.lease.LeaseView;
import dev.highlander.workloads.guard.lease.ObservedLease;
import dev.highlander.workloads.guard.lease.Volumes;
import dev.highlander.workloads.guard.placement.NodeView;
import dev.highlander.workloads.guard.placement.Nodes;
import dev.highlander.workloads.guard.storage.ClassifiedVolume;
import dev.highlander.workloads.guard.storage.CsiVolume;
import dev.highlander.workloads.guard.storage.PodStorage;
import dev.highlander.workloads.guard.storage.VolumeAttachment;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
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
    private final DetachWait detach;
    /** For each workload that waits for a volume, the uids of the pods that keep it on a lost node. They may belong to other workloads. */
    private final Map<WorkloadKey, Set<String>> blockers;

    VolumeReader(ClusterCache cache, NodeHeartbeats heartbeats, WorkloadMemory memory) {
        this.cache = cache;
        this.heartbeats = heartbeats;
        this.detach = new DetachWait(cache, heartbeats);
        this.blockers = memory.newMap();
    }

    /** The storage of every pod that has a node or can be held back, without attachments. While the holder is ready, that only serves a warning. */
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
            lease.unscheduled().forEach(pod -> byPod.put(pod.getMetadata().getUid(), cache.storage(pod)));
        }
        if (byPod.values().stream().flatMap(pod -> pod.volumes().stream()).anyMatch(ClassifiedVolume::isMovable)) {
            heartbeats.watch();
        }
        return new Volumes(byPod, Map.of(), Set.of(), Map.of(), Set.of());
    }

    /** Adds where the volumes of waiting pods are attached, which pods block a move, and which are on lost nodes. */
    Volumes addAttachments(WorkloadKey key, List<ObservedLease> leases, Volumes volumes, Nodes nodes, Instant now) {
        blockers.remove(key);
        Map<String, List<Volumes.Attachment>> awaited = new HashMap<>();
        Map<String, Volumes.AttachError> attachErrors = new HashMap<>();
        for (ObservedLease lease : leases) {
            for (Pod waiting : lease.awaitingVolumes()) {
                String uid = waiting.getMetadata().getUid();
                awaited.put(uid, awaitedBy(waiting, volumes.of(waiting), lease, now));
                attachError(waiting, volumes.of(waiting)).ifPresent(error -> attachErrors.put(uid, error));
            }
            for (Pod pod : lease.unscheduled()) {
                awaited.put(pod.getMetadata().getUid(), holdingBack(pod, volumes.of(pod), lease, now));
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
                blockers.values().stream().flatMap(Set::stream).collect(Collectors.toSet()), attachErrors,
                onLostNodes(leases, volumes, nodes));
    }

    private Set<String> onLostNodes(List<ObservedLease> leases, Volumes volumes, Nodes nodes) {
        Set<String> uids = new HashSet<>();
        for (ObservedLease lease : leases) {
            for (Pod pod : lease.pods()) {
                String node = pod.getSpec().getNodeName();
                if (node == null
                        || disks(volumes.of(pod))
                                .noneMatch(disk -> disk.isMovable() && !disk.refusesSecondAttachment())) {
                    continue;
                }
                if (nodes.of(pod).filter(view -> !view.isReady()).isPresent()
                        || (Volumes.areMountedBy(pod) && heartbeats.isOverdue(node))) {
                    uids.add(pod.getMetadata().getUid());
                }
            }
        }
        return uids;
    }

    private List<Volumes.Attachment> awaitedBy(Pod waiting, PodStorage storage, ObservedLease lease, Instant now) {
        Set<String> nodes = earlierNodes(storage, lease);
        lease.awaitingVolumes().forEach(pod -> nodes.remove(pod.getSpec().getNodeName()));
        return attachments(waiting, nodes, lease, now);
    }

    /** Empty unless the pod is held back. A disk on a healthy node does not concern it: the scheduler may well choose that node. */
    private List<Volumes.Attachment> holdingBack(Pod unscheduled, PodStorage storage, ObservedLease lease,
            Instant now) {
        if (disks(storage).noneMatch(ClassifiedVolume::isMovable)) {
            return List.of();
        }
        Set<String> nodes = earlierNodes(storage, lease);
        lease.view().holder().map(LeaseView.Holder::node).filter(node -> !node.isEmpty()).ifPresent(nodes::add);
        List<Volumes.Attachment> found = attachments(unscheduled, nodes, lease, now);
        return found.stream().anyMatch(Volumes.Attachment::holdsBack)
                ? found.stream().filter(each -> each.holdsBack() || each.nodeLost()).toList()
                : List.of();
    }

    private Set<String> earlierNodes(PodStorage storage, ObservedLease lease) {
        Set<String> nodes = new TreeSet<>();
        disks(storage).forEach(disk -> nodes.addAll(cache.nodesOf(disk.volume())));
        lease.view().loss().map(LeaseView.Loss::node).filter(node -> !node.isEmpty()).ifPresent(nodes::add);
        return nodes;
    }

    /** The volumes are classified again for each old node, because only the attachment there can show that the driver's detach does nothing. */
    private List<Volumes.Attachment> attachments(Pod waiting, Set<String> nodes, ObservedLease lease, Instant now) {
        List<Volumes.Attachment> found = new ArrayList<>();
        for (String node : nodes) {
            for (ClassifiedVolume disk : disks(cache.storage(waiting, node, ClusterCache.RECENT)).toList()) {
                attachment(waiting, disk, cache.node(node, ClusterCache.FRESH), lease, now).ifPresent(found::add);
            }
        }
        return found;
    }

    /** Empty if the disk has left that node. */
    private Optional<Volumes.Attachment> attachment(Pod waiting, ClassifiedVolume disk, NodeView node,
            ObservedLease lease, Instant now) {
        CsiVolume entry = node.entryOf(disk.volume().csi().orElseThrow());
        boolean inUse = node.volumesInUse().contains(entry);
        Optional<Optional<VolumeAttachment>> read = ApiErrors
                .ifAllowed(() -> cache.attachment(entry, node.name(), ClusterCache.FRESH));
        if (!inUse && read.isPresent() && read.get().isEmpty()) {
            return Optional.empty();
        }
        Set<String> podNames = cache.podsOn(node.name()).stream().filter(pod -> !Hold.hasLapsed(pod))
                .map(pod -> pod.getMetadata().getName())
                .collect(Collectors.toSet());
        boolean lost = !node.isReady() || heartbeats.isOverdue(node.name());
        // A new leader needs some seconds to find a node lost, and so does any leader after a short lease.
        boolean suspect = lost || podNames.contains(NodeMarkers.name(entry, node.name()))
                || lease.mayHaveLostHolderOn(node.name());
        Duration waited = lease.view().lossOfLastHolder().map(loss -> Duration.between(loss.at(), now))
                .orElse(Duration.ZERO);
        boolean holdsBack = waiting.getSpec().getNodeName() == null && disk.isMovable() && suspect
                && detach.lasts(entry, disk.refusesSecondAttachment(), node.name(), waited);
        if (!inUse && read.isEmpty() && !holdsBack) {
            return Optional.empty();
        }
        return Optional.of(new Volumes.Attachment(disk, node, lost, entry, inUse, read.orElse(Optional.empty()),
                cache.usersOf(entry, node.name()), podNames, holdsBack));
    }

    private Optional<Volumes.AttachError> attachError(Pod waiting, PodStorage storage) {
        for (ClassifiedVolume disk : disks(storage).toList()) {
            Optional<VolumeAttachment> object = ApiErrors.ifAllowed(() -> cache
                    .attachment(disk.volume().csi().orElseThrow(), waiting.getSpec().getNodeName(),
                            ClusterCache.RECENT))
                    .orElse(Optional.empty());
            if (object.isPresent() && !object.get().attachError().isEmpty()) {
                return Optional.of(new Volumes.AttachError(disk.volume(), object.get()));
            }
        }
        return Optional.empty();
    }

    private static Stream<ClassifiedVolume> disks(PodStorage storage) {
        return storage.volumes().stream()
                .filter(each -> each.volume().csi().isPresent() && each.volume().needsDetach());
    }
}
