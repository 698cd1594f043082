package dev.highlander.workloads.guard.storage;

import dev.highlander.resources.config.GuardConfig;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether a write of a lost node can land on a volume after another node has mounted it. The guard stops the program, but not the kernel, which
 * flushes its cache when the network returns. So the driver's detach must cut the node off, and the leader holds the successor back until that detach has
 * succeeded. Whatever is not known to be safe is unfenced. Pure.
 *
 * @param moveVolumes the setting {@code guard.moveVolumes}
 * @param fencingDrivers the setting {@code guard.fencingDrivers}, which adds to the exclusive drivers of the catalogue
 */
public record VolumeClassifier(boolean moveVolumes, List<String> fencingDrivers) {
    /** The classifier of a controller without settings. */
    public static final VolumeClassifier DEFAULT = of(GuardConfig.NONE);

    public static VolumeClassifier of(GuardConfig config) {
        return new VolumeClassifier(config.moveVolumes(), config.fencingDrivers());
    }

    /** Whether a volume would be exclusive if its driver were in {@code guard.fencingDrivers}. */
    public static boolean isExclusiveIfListed(PodVolume volume) {
        return whyNotExclusiveIfListed(volume).isEmpty();
    }

    public static Optional<String> whyNotExclusiveIfListed(PodVolume volume) {
        return new VolumeClassifier(true, volume.csi().map(CsiVolume::driver).stream().toList())
                .whyNotExclusive(volume);
    }

    public PodStorage classify(List<PodVolume> volumes) {
        return new PodStorage(volumes.stream().map(this::classify).toList());
    }

    public ClassifiedVolume classify(PodVolume volume) {
        Optional<String> notExclusive = whyNotExclusive(volume);
        if (notExclusive.isEmpty()) {
            return new ClassifiedVolume(volume, VolumeClass.EXCLUSIVE,
                    "driver " + volume.csi().orElseThrow().driver() + " cuts a node off when it detaches it",
                    move(volume));
        }
        Optional<String> harmless = whyHarmless(volume);
        if (harmless.isPresent()) {
            return new ClassifiedVolume(volume, VolumeClass.HARMLESS, harmless.get(), move(volume));
        }
        return new ClassifiedVolume(volume, VolumeClass.UNFENCED, notExclusive.get(), ClassifiedVolume.Move.NEVER);
    }

    /** Whether the catalogue or the settings say that a driver's detach cuts the old node off. */
    public boolean fences(String driver) {
        return fencingDrivers.contains(driver)
                || StorageDriver.named(driver).filter(StorageDriver::exclusive).isPresent();
    }

    private Optional<String> whyNotExclusive(PodVolume volume) {
        if (volume.unknown().isPresent()) {
            return volume.unknown();
        }
        if (volume.csi().isEmpty()) {
            return Optional.of("no driver cuts a node off from this " + volume.type() + " volume");
        }
        String driver = volume.csi().get().driver();
        if (volume.multiNodeMode().isPresent()) {
            return Optional.of("its PersistentVolume allows " + volume.multiNodeMode().get());
        }
        if (volume.detach() == PodVolume.Detach.NOT_ATTACHED) {
            return Optional.of("driver " + driver + " has mounted it without an attach step");
        }
        if (volume.detach() == PodVolume.Detach.DOES_NOTHING) {
            return Optional
                    .of("the detach of driver " + driver + " does nothing: its VolumeAttachment has no finalizer");
        }
        if (!fences(driver)) {
            return Optional.of("driver " + driver + " is not known to fence, and is not in guard.fencingDrivers");
        }
        return StorageDriver.named(driver).flatMap(entry -> entry.unsafeAttribute(volume.attributes()))
                .map(attribute -> "driver " + driver + " is not safe with " + attribute);
    }

    private static Optional<String> whyHarmless(PodVolume volume) {
        if (volume.source().getEphemeral() != null) {
            return Optional.of("it is ephemeral, so the next pod starts with an empty one");
        }
        if (volume.source().getHostPath() != null) {
            return Optional.of("it is a hostPath, which stays on its node");
        }
        if (volume.isReadOnly()) {
            return Optional.of("it is read-only");
        }
        return volume.accepted() ? Optional.of("its owner has accepted late writes") : Optional.empty();
    }

    private ClassifiedVolume.Move move(PodVolume volume) {
        String driver = volume.csi().map(CsiVolume::driver).orElse("");
        if (!moveVolumes || !volume.needsDetach() || !fences(driver)) {
            return ClassifiedVolume.Move.NEVER;
        }
        boolean heldWhileAlive = StorageDriver.named(driver).filter(StorageDriver::heldWhileAlive).isPresent();
        return fencingDrivers.contains(driver) && !heldWhileAlive
                ? ClassifiedVolume.Move.ALSO_FROM_RUNNING_HOLDER
                : ClassifiedVolume.Move.AFTER_EXPIRY;
    }
}
