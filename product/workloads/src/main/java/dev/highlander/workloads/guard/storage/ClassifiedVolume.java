package dev.highlander.workloads.guard.storage;

import java.util.Locale;

/**
 * A volume with the verdict of the {@link VolumeClassifier}.
 *
 * @param why the reason for its class, as a clause such as "it is read-only"
 */
public record ClassifiedVolume(PodVolume volume, VolumeClass volumeClass, String why, Move move) {

    /** When the leader takes the volume from a node. */
    public enum Move {
        /** It needs no detach, or the detach is left to Kubernetes. */
        NEVER,
        /** Only when the program has stopped anyway. The detach may hang, so no running program is stopped for it. */
        AFTER_EXPIRY,
        /** A holder that still runs on a silent node may also be stopped for the move. */
        ALSO_FROM_RUNNING_HOLDER
    }

    public boolean isUnfenced() {
        return volumeClass == VolumeClass.UNFENCED;
    }

    public boolean isMovable() {
        return move != Move.NEVER;
    }

    /** Whether its driver is known to keep it from a second node while the first still has it, as after a failed detach. */
    public boolean refusesSecondAttachment() {
        StorageDriver driver = volume.csi().flatMap(csi -> StorageDriver.named(csi.driver())).orElse(null);
        return volumeClass == VolumeClass.EXCLUSIVE && driver != null
                && driver.refusesSecondAttachment(volume.attributes());
    }

    /** Such as "claim data is unfenced (its type is nfs)". */
    public String describe() {
        return volume.subject() + " is " + volumeClass.name().toLowerCase(Locale.ROOT) + " (" + why + ")";
    }
}
