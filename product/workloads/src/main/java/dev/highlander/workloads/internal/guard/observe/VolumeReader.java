package dev.highlander.workloads.internal.guard.observe;

import dev.highlander.workloads.internal.guard.model.LeaseView;
import dev.highlander.workloads.internal.guard.model.Nodes;
import dev.highlander.workloads.internal.guard.model.ObservedLease;
import dev.highlander.workloads.internal.guard.model.VolumeView;
import dev.highlander.workloads.report.PodFacts;
import io.fabric8.kubernetes.api.model.CSIPersistentVolumeSource;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Reads the volumes of a holder on a silent node, and those that a new pod waits for.
 *
 * @param fencingDrivers the CSI drivers that are known to cut a node off when they detach
 */
record VolumeReader(ClusterReads reads, List<String> fencingDrivers) {
    /** Whether a pod may be waiting for a volume that can be detached for it. */
    boolean isAwaited(ObservedLease lease) {
        return !fencingDrivers.isEmpty() && lease.pods().stream().anyMatch(VolumeView::mayBeAwaitedBy);
    }

    Map<String, VolumeView> read(String namespace, List<ObservedLease> leases, Nodes nodes) {
        Map<String, VolumeView> volumes = new TreeMap<>();
        for (ObservedLease lease : leases) {
            NodeReader.strandedHolder(lease, nodes).map(VolumeView::claimsOf).orElse(List.of())
                    .forEach(claim -> volumes.put(claim, ofHolder(namespace, claim)));
            lease.view().loss().filter(_ -> isAwaited(lease) && lease.view().state() == LeaseView.State.FREE)
                    .flatMap(loss -> nodes.named(loss.node())).filter(node -> !node.isReady())
                    .ifPresent(lost -> lease.pods().stream().filter(VolumeView::mayBeAwaitedBy)
                            .flatMap(pod -> VolumeView.claimsOf(pod).stream())
                            .forEach(claim -> volumes.put(claim, awaited(namespace, claim, lost.name()))));
        }
        return volumes;
    }

    /** Only a controller with fencing drivers is sure to be allowed to read volumes. */
    private VolumeView ofHolder(String namespace, String name) {
        Optional<PersistentVolumeClaim> claim = reads.claim(namespace, name);
        try {
            return view(name, claim, volumeOf(claim));
        } catch (KubernetesClientException e) {
            if (e.getCode() != 403) {
                throw e;
            }
            return view(name, claim, Optional.empty());
        }
    }

    private VolumeView awaited(String namespace, String name, String node) {
        Optional<PersistentVolumeClaim> claim = reads.claim(namespace, name);
        VolumeView view = view(name, claim, volumeOf(claim));
        if (!view.fencing()) {
            return view;
        }
        String path = "/apis/storage.k8s.io/v1/volumeattachments/"
                + attachmentName(view.volume().orElseThrow().getSpec().getCsi(), node);
        return new VolumeView(name, view.accessModes(), view.volume(), true, reads.json(path)
                .map(found -> found.path("metadata")).filter(metadata -> !metadata.has("deletionTimestamp"))
                .map(metadata -> new VolumeView.Attachment(node, path, metadata.path("uid").asText(),
                        reads.podsOn(node).stream().anyMatch(pod -> namespace.equals(pod.getMetadata().getNamespace())
                                && !new PodFacts(pod).ended() && VolumeView.claimsOf(pod).contains(name)))));
    }

    private Optional<PersistentVolume> volumeOf(Optional<PersistentVolumeClaim> claim) {
        return claim.map(found -> found.getSpec().getVolumeName()).filter(name -> !name.isEmpty())
                .flatMap(reads::volume);
    }

    private VolumeView view(String name, Optional<PersistentVolumeClaim> claim, Optional<PersistentVolume> volume) {
        return new VolumeView(name, claim.map(found -> found.getSpec().getAccessModes()).orElse(List.of()), volume,
                volume.map(found -> found.getSpec().getCsi()).filter(csi -> fencingDrivers.contains(csi.getDriver()))
                        .isPresent(),
                Optional.empty());
    }

    /** As {@code getAttachmentName} in Kubernetes' CSI plugin. */
    private static String attachmentName(CSIPersistentVolumeSource volume, String node) {
        try {
            return "csi-" + HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256")
                    .digest((volume.getVolumeHandle() + volume.getDriver() + node).getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has SHA-256", e);
        }
    }
}
