package dev.highlander.workloads.internal.guard.storage;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.workloads.report.Timestamps;
import java.time.Instant;
import java.util.Optional;

/**
 * The part of Kubernetes' VolumeAttachment that the guard needs. The image leaves out that kind's model.
 *
 * @param detach it does nothing if the volume is attached without a finalizer. The external-attacher does that for a driver that has no detach
 * @param detachingSince by the API server's clock
 * @param detachError the driver's last error; empty if there was none
 */
public record VolumeAttachment(String name, String uid, PodVolume.Detach detach, Optional<Instant> detachingSince,
        String detachError) {
    public static final String PATH = "/apis/storage.k8s.io/v1/volumeattachments";

    public static String path(CsiVolume volume, String node) {
        return PATH + "/" + volume.attachmentName(node);
    }

    public static VolumeAttachment of(JsonNode object) {
        return new VolumeAttachment(object.at("/metadata/name").asText(), object.at("/metadata/uid").asText(),
                object.at("/status/attached").asBoolean() && object.at("/metadata/finalizers").isEmpty()
                        ? PodVolume.Detach.DOES_NOTHING
                        : PodVolume.Detach.BY_DRIVER,
                Timestamps.parse(object.at("/metadata/deletionTimestamp").asText()),
                object.at("/status/detachError/message").asText());
    }
}
