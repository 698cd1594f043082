package dev.highlander.workloads.internal.guard;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.workloads.guard.ClientApi;
import dev.highlander.workloads.guard.GuardedPod;
import dev.highlander.workloads.guard.Switchover;
import dev.highlander.workloads.guard.internal.UnguardedWriters;
import dev.highlander.workloads.internal.LeaderContext;
import dev.highlander.workloads.internal.apply.ApiErrors;
import dev.highlander.workloads.internal.snapshot.Snapshot;
import dev.highlander.workloads.report.Fault;
import dev.highlander.workloads.report.PodFacts;
import io.fabric8.kubernetes.api.model.CSIPersistentVolumeSource;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Detaches the volumes that a guarded pod waits for from the node on which its lease has expired. Kubernetes would wait six minutes for that node to
 * unmount them.
 *
 * <p>The program has stopped, but the node's kernel may still write. So this only deletes the VolumeAttachment, and only for a CSI driver that is known
 * to cut the node off when it detaches. The driver's finalizer stays, and the volume is attached elsewhere only after the driver has removed it.
 */
public final class VolumeDetacher {
    /** Neither nodes nor attachments are watched. */
    private static final Duration POLL = Duration.ofSeconds(3);

    private final LeaderContext leader;
    private final KubernetesClient client;
    private final List<String> drivers;

    public VolumeDetacher(LeaderContext leader) {
        this.leader = leader;
        this.client = leader.reader().client();
        this.drivers = leader.controller().settings.guard().fencingDrivers();
    }

    /** When to look again; empty if no pod may be waiting for a volume. */
    public Optional<Duration> pollAfter(Snapshot snapshot) {
        return waitingPods(snapshot).stream().findAny().map(_ -> POLL);
    }

    /** Does what is due. Returns a fault if the controller may not. */
    public Optional<Fault> detach(Snapshot snapshot) {
        try {
            for (Pod pod : waitingPods(snapshot)) {
                lostNode(pod).ifPresent(node -> claims(pod).forEach(claim -> detach(snapshot, claim, node)));
            }
            return Optional.empty();
        } catch (KubernetesClientException e) {
            if (!ApiErrors.isPermanent(e)) {
                throw e;
            }
            return Optional.of(new Fault("DetachFailed",
                    "its volume cannot be detached from the lost node: " + ApiErrors.message(e)));
        }
    }

    private List<Pod> waitingPods(Snapshot snapshot) {
        return drivers.isEmpty()
                ? List.of()
                : snapshot.observed().pods().stream()
                        .filter(pod -> snapshot.scope().ownsByLabel(pod) && mayGetVolumes(pod)).toList();
    }

    /** Whether a pod may be waiting for a volume, and the expiry of its lease shows that nothing in its predecessor still writes that. */
    static boolean mayGetVolumes(Pod pod) {
        return GuardedPod.isGuarded(pod.getSpec()) && new PodFacts(pod).phase().equals("Pending")
                && !pod.isMarkedForDeletion() && pod.getSpec().getNodeName() != null && !claims(pod).isEmpty()
                && !Switchover.isAtGate(pod) && !UnguardedWriters.areIn(pod);
    }

    /** The node on which the pod's lease has expired, if nobody there has taken it since and the node is not ready. */
    private Optional<String> lostNode(Pod pod) {
        String namespace = pod.getMetadata().getNamespace();
        String name = GuardedPod.lease(pod).orElseThrow();
        try {
            return leader.api().lease(namespace, name).read().filter(LeaseRecord::isFree)
                    .map(record -> record.get(Field.LOST_NODE))
                    .filter(node -> !node.isEmpty() && !node.equals(pod.getSpec().getNodeName()) && !isReady(node));
        } catch (IOException e) {
            throw ClientApi.unchecked(namespace + "/" + name, e);
        }
    }

    private boolean isReady(String name) {
        Node node = client.nodes().withName(name).get();
        return node != null && node.getStatus() != null && node.getStatus().getConditions().stream()
                .anyMatch(condition -> "Ready".equals(condition.getType()) && "True".equals(condition.getStatus()));
    }

    private void detach(Snapshot snapshot, String claim, String node) {
        String namespace = snapshot.key().namespace();
        Optional<String> path = leader.reader().get(PersistentVolumeClaim.class, namespace, claim)
                .map(found -> found.getSpec().getVolumeName()).filter(volume -> !volume.isEmpty())
                .map(volume -> client.persistentVolumes().withName(volume).get()).map(PersistentVolume::getSpec)
                .map(spec -> spec.getCsi()).filter(csi -> drivers.contains(csi.getDriver()))
                .map(csi -> "/apis/storage.k8s.io/v1/volumeattachments/" + attachmentName(csi, node));
        JsonNode attachment = path.flatMap(leader.reader()::json).map(found -> found.path("metadata"))
                .filter(metadata -> !metadata.has("deletionTimestamp")).orElse(null);
        if (attachment == null || client.pods().inNamespace(namespace).withField("spec.nodeName", node).list()
                .getItems().stream().anyMatch(pod -> !new PodFacts(pod).ended() && claims(pod).contains(claim))) {
            return;
        }
        leader.api().deleteAttachment(path.orElseThrow(), attachment.path("uid").asText());
        leader.events().warning(snapshot, "VolumeDetached", "deleted the VolumeAttachment of claim " + claim
                + " on node " + node + ": the lease has expired there, and the node is not ready");
    }

    private static List<String> claims(Pod pod) {
        return pod.getSpec().getVolumes().stream().map(Volume::getPersistentVolumeClaim).filter(Objects::nonNull)
                .map(source -> source.getClaimName()).toList();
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
