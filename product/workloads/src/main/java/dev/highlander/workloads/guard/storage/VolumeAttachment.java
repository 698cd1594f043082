package dev.highlander.workloads.guard.storage;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.workloads.base.objects.Timestamps;
import java.time.Instant;
import java.util.Optional;

/**
 * The part of Kubernetes' VolumeAttachment that the guard needs. The image leaves out that kind's model.
 *
 * @param detach {@code DOES_NOTHING} if the volume is attached without a finalizer, which is how the external-attacher
 *        treats a driver that cannot detach; otherwise {@code BY_DRIVER}
 * @param detachingSince when the attachment's deletion was requested, by the API server's clock
 * @param detachError the driver's last error; empty if there was none
 * @param attachError the same for an attach that has not succeeded yet
 */
public record VolumeAttachment(String name, String uid, PodVolume.Detach detach, Optional<Instant> detachingSince,
        String detachError, String attachError) {
    public static final String PATH = "/apis/storage.k8s.io/v1/volumeattachments";

    public static String path(CsiVolume volume, String node) {
        return PATH + "/" + volume.attachmentName(node);
    }

    public static VolumeAttachment of(JsonNode object) {
        String name = object.at("/metadata/name").asText();
        String uid = object.at("/metadata/uid").asText();
        boolean attached = object.at("/status/attached").asBoolean();
        boolean hasFinalizer = !object.at("/metadata/finalizers").isEmpty();
        PodVolume.Detach detach = attached && !hasFinalizer
                ? PodVolume.Detach.DOES_NOTHING
                : PodVolume.Detach.BY_DRIVER;
        Optional<Instant> detachingSince = Timestamps.parse(object.at("/metadata/deletionTimestamp").asText());
        String detachError = object.at("/status/detachError/message").asText();
        String attachError = attached ? "" : object.at("/status/attachError/message").asText();
        return new VolumeAttachment(name, uid, detach, detachingSince, detachError, attachError);
    }
}
