package dev.highlander.workloads.guard.outage;

import dev.highlander.workloads.base.objects.PodContainers;
import dev.highlander.workloads.guard.outage.OutagePart.Delay;
import dev.highlander.workloads.guard.outage.OutagePart.Kind;
import dev.highlander.workloads.guard.outage.OutagePart.Rest;
import dev.highlander.workloads.guard.pod.NodeSelectors;
import dev.highlander.workloads.guard.storage.ClassifiedVolume;
import dev.highlander.workloads.guard.storage.LateWrites;
import dev.highlander.workloads.guard.storage.PodVolume;
import dev.highlander.workloads.guard.storage.StorageDriver;
import dev.highlander.workloads.guard.storage.VolumeClassifier;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Volume;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** How long a new pod waits for the volumes of a lost one. */
final class VolumeDelays {
    /** Kubernetes' {@code maxWaitForUnmountDuration}. It starts only once the node is not ready, or never. */
    private static final Delay FORCED_DETACH = new Delay(Duration.ofMinutes(6), Duration.ofMinutes(6), Rest.UNKNOWN);
    /** The attach and detach controller takes 2 s, and the new node's kubelet up to 10 s to report and mount the volume. */
    private static final Delay MOVE = new Delay(Duration.ofSeconds(2), Duration.ofSeconds(12), Rest.UNKNOWN);
    private static final String LIST_IT = "list the driver in guard.fencingDrivers if `highlander drill --storage-class`"
            + " shows that it fences";
    private static final String MOVE_DATA = "move the data to a volume that other nodes can attach";

    private VolumeDelays() {}

    static List<OutagePart> of(OutageFacts facts) {
        List<OutagePart> parts = new ArrayList<>();
        for (ClassifiedVolume each : facts.storage().classified().volumes()) {
            Volume source = each.volume().source();
            if (source.getHostPath() != null) {
                if (isWritten(facts.holder().getSpec(), source)) {
                    parts.add(leftBehind(each.volume().subject()));
                }
            } else if (facts.standby().isEmpty()) {
                parts.add(forNewPod(each, facts));
            } else if (each.isUnfenced()) {
                // A standby on another node has mounted the volume too, so it is no exclusive disk.
                parts.add(part(Delay.NONE, true, each.describe() + LateWrites.consequence(Optional.of("a standby")),
                        "remove the standby, or " + LateWrites.howToAccept(List.of(each))));
            }
        }
        for (String attacher : facts.storage().loneAttachers()) {
            parts.add(part(Delay.UNKNOWN, true, "the CSI controller " + attacher + " runs only on the holder's node."
                    + " If it serves this disk, nothing is detached until it is replaced, after six minutes or more",
                    "run two replicas of it on different nodes"));
        }
        return parts;
    }

    /** Whether a volume keeps the pod from every other node. */
    static boolean tiePod(OutageFacts.Storage storage) {
        return storage.classified().persistentVolumes().stream().anyMatch(volume -> ties(volume, storage));
    }

    /** Whether a volume is known to be unfenced, so that the controller leaves a lost pod alone. */
    static boolean keepPod(OutageFacts facts) {
        return facts.storage().classified().unfenced().stream()
                .anyMatch(each -> facts.controller().doubt(each.volume()).isEmpty());
    }

    private static boolean ties(PersistentVolume volume, OutageFacts.Storage storage) {
        return storage.unreachable().contains(volume.getMetadata().getName()) || namesOneHost(volume);
    }

    private static OutagePart forNewPod(ClassifiedVolume classified, OutageFacts facts) {
        PodVolume volume = classified.volume();
        PersistentVolume bound = volume.bound().orElse(null);
        if (bound != null && ties(bound, facts.storage())) {
            return part(Delay.INDEFINITE, true,
                    volume.subject() + " ties the pod to its node: the node affinity of its "
                            + volume.type() + " volume " + bound.getMetadata().getName() + " allows no other",
                    namesOneHost(bound) ? MOVE_DATA : "add a node that it allows, or " + MOVE_DATA);
        }
        if (classified.isUnfenced()) {
            return unfenced(classified, facts);
        }
        if (volume.type().equals("hostPath")) {
            return leftBehind(volume.subject());
        }
        if (volume.unknown().isPresent()) {
            return part(Delay.UNKNOWN, false, classified.describe() + ", but " + volume.unknown().get(), "");
        }
        if (!volume.needsDetach()) {
            return part(Delay.NONE, false, classified.describe(), "");
        }
        if (OutageEstimator.staysOnLostNode(facts)) {
            return part(Delay.INDEFINITE, true, volume.subject() + " stays attached as long as the lost pod exists",
                    "");
        }
        if (!classified.isMovable()) {
            return part(FORCED_DETACH, true, classified.describe() + ", and stays until Kubernetes detaches it",
                    facts.controller().classifier().moveVolumes() ? LIST_IT : "turn guard.moveVolumes on");
        }
        return moved(classified);
    }

    private static OutagePart unfenced(ClassifiedVolume classified, OutageFacts facts) {
        PodVolume volume = classified.volume();
        Optional<String> doubt = facts.controller().doubt(volume);
        if (doubt.isPresent()) {
            return part(Delay.UNKNOWN, true, "the class of " + volume.subject() + " is not known yet: " + doubt.get()
                    + ". A lost pod is replaced if that is an exclusive disk, but not on NFS or other unfenced storage",
                    "`highlander doctor --failover` tells once the pod runs, given read rights (docs/guard/volumes.md)");
        }
        Delay delay = volume.needsDetach() ? Delay.INDEFINITE : OutageEstimator.eviction(facts);
        String cause = classified.describe() + LateWrites.consequence(Optional.empty());
        if (delay.rest() != Rest.INDEFINITE) {
            cause += ". Kubernetes itself replaces a Deployment's pod after this time and risks late writes,"
                    + " which a StatefulSet avoids";
        }
        return part(delay, true, cause,
                (VolumeClassifier.isExclusiveIfListed(volume) ? LIST_IT : "use an exclusive disk") + ", or "
                        + LateWrites.howToAccept(List.of(classified)));
    }

    /** The kubelet's wait passes while the driver works, so a slow driver hides it. */
    private static OutagePart moved(ClassifiedVolume classified) {
        String cause = classified.describe() + ", and is moved when the lease has expired";
        StorageDriver driver = StorageDriver.named(classified.volume().csi().orElseThrow().driver()).orElse(null);
        if (driver == null || driver.most().isZero()) {
            return part(MOVE, false, cause + "; the driver's own detach and attach come on top", "");
        }
        return part(new Delay(MOVE.least().plus(driver.least()), MOVE.least().plus(driver.most()), Rest.UNKNOWN), false,
                cause + "; the time is from reports on " + driver.storage() + ". " + driver.note(), "");
    }

    private static OutagePart leftBehind(String subject) {
        return part(Delay.NONE, true,
                subject + " is a hostPath, which ties its data to the node: a pod on another starts without it",
                "if the data matters, keep it on a volume that other nodes can attach");
    }

    private static OutagePart part(Delay delay, boolean large, String cause, String remedy) {
        return new OutagePart(Kind.VOLUME, delay, large, cause, remedy);
    }

    /** Sockets and devices hold no data. */
    private static boolean isWritten(PodSpec pod, Volume volume) {
        return Stream.of("Socket", "CharDevice").noneMatch(type -> type.equals(volume.getHostPath().getType()))
                && PodContainers.all(pod).flatMap(container -> container.getVolumeMounts().stream()).anyMatch(
                        mount -> Objects.equals(volume.getName(), mount.getName())
                                && !Boolean.TRUE.equals(mount.getReadOnly()));
    }

    private static boolean namesOneHost(PersistentVolume volume) {
        return volume.getSpec().getNodeAffinity() != null
                && NodeSelectors.namesOneHost(volume.getSpec().getNodeAffinity().getRequired());
    }
}
