package dev.highlander.app.guard.drill.storage;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.workloads.guard.storage.CsiVolume;
import dev.highlander.workloads.guard.storage.PodVolume;
import dev.highlander.workloads.guard.storage.VolumeAttachment;
import dev.highlander.workloads.guard.storage.VolumeClassifier;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The drill's PersistentVolume on the node that is cut off. */
record ScratchVolume(KubernetesClient client, PersistentVolume volume, String node) {
    String name() {
        return volume.getMetadata().getName();
    }

    Optional<String> driver() {
        return CsiVolume.of(volume).map(CsiVolume::driver);
    }

    /** Why the controller would find the volume unfenced even if its driver were listed. Ask while the writer has mounted it. */
    Optional<String> whyUnfenced(Pod writer) {
        PodVolume mounted = PodVolume.of(writer.getSpec()).stream().filter(each -> each.claim().isPresent()).findFirst()
                .orElseThrow().boundTo(volume)
                .with(attachment().map(found -> VolumeAttachment.of(found).detach())
                        .orElse(PodVolume.Detach.NOT_ATTACHED));
        return VolumeClassifier.whyNotExclusiveIfListed(mounted);
    }

    /**
     * Removes the volume from the node's {@code volumesInUse}, as the leader does, upon which Kubernetes detaches it. The patch fails if another
     * entry has moved to its index. Returns true once it is no longer listed.
     */
    boolean release() {
        List<String> entries = volumesInUse();
        Optional<String> entry = entries.stream().filter(this::isListedAs).findFirst();
        if (entry.isPresent()) {
            String path = "/status/volumesInUse/" + entries.indexOf(entry.get());
            client.nodes().withName(node).subresource("status").patch(PatchContext.of(PatchType.JSON),
                    client.getKubernetesSerialization().asJson(List.of(
                            Map.of("op", "test", "path", path, "value", entry.get()),
                            Map.of("op", "remove", "path", path))));
        }
        return !isInUse();
    }

    boolean isInUse() {
        return volumesInUse().stream().anyMatch(this::isListedAs);
    }

    /** Describes a detach that has not finished, with the driver's error. */
    Optional<String> pendingDetach() {
        return attachment().map(found -> VolumeAttachment.of(found).detachError())
                .map(error -> "the volume is still attached to " + node
                        + (error.isEmpty() ? "" : "; the driver reports: " + error));
    }

    private Optional<JsonNode> attachment() {
        return StorageApi.list(client, "volumeattachments").stream()
                .filter(found -> node.equals(found.at("/spec/nodeName").asText())
                        && name().equals(found.at("/spec/source/persistentVolumeName").asText()))
                .findFirst();
    }

    private List<String> volumesInUse() {
        return client.nodes().withName(node).require().getStatus().getVolumesInUse();
    }

    private boolean isListedAs(String entry) {
        return CsiVolume.of(volume).flatMap(own -> CsiVolume.parse(entry).filter(own::isListedAs)).isPresent();
    }
}
