package dev.highlander.workloads.guard.internal.outage;

import dev.highlander.workloads.guard.internal.PodContainers;
import dev.highlander.workloads.guard.internal.outage.OutageFacts.Claim;
import dev.highlander.workloads.guard.internal.outage.OutageFacts.Controller;
import dev.highlander.workloads.guard.internal.outage.OutagePart.Delay;
import dev.highlander.workloads.guard.internal.outage.OutagePart.Kind;
import dev.highlander.workloads.guard.internal.outage.OutagePart.Rest;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeSpec;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Volume;
import java.time.Duration;
import java.util.List;
import dev.highlander.workloads.guard.internal.CsiVolume;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** How long a new pod waits for the volumes of a lost one. */
final class VolumeDelays {
    /** Kubernetes' {@code maxWaitForUnmountDuration}. It starts only once the node is not ready, or never. */
    private static final Delay FORCED_DETACH = new Delay(Duration.ofMinutes(6), Duration.ofMinutes(6), Rest.UNKNOWN);
    /** The attach and detach controller takes 2 s, and the new node's kubelet up to 10 s to report and mount the volume. */
    private static final Delay MOVE = new Delay(Duration.ofSeconds(2), Duration.ofSeconds(12), Rest.UNKNOWN);
    private static final String LIST_IT = "if the driver's detach stops all writes of a lost node, list it in the"
            + " controller's guard.fencingDrivers (docs/volumes.md)";
    private static final String UNLESS_LISTED = "it stays on a lost node for six minutes or more unless its driver is listed";
    private static final String MOVE_DATA = "move the data to a volume that other nodes can attach";
    private static final Set<String> HOST_KEYS = Set.of("kubernetes.io/hostname", "metadata.name");

    private VolumeDelays() {}

    /** A standby has mounted its volumes. */
    static List<OutagePart> of(OutageFacts facts) {
        PodSpec pod = facts.holder().getSpec();
        Stream<OutagePart> hostPaths = pod.getVolumes().stream()
                .filter(volume -> volume.getHostPath() != null && isWritten(pod, volume))
                .map(volume -> leftBehind("volume " + volume.getName()));
        Stream<OutagePart> disks = pod.getVolumes().stream().filter(volume -> CsiVolume.of(volume).isPresent())
                .map(volume -> part(OutageEstimator.staysOnLostNode(facts) ? Delay.INDEFINITE : FORCED_DETACH, true,
                        "volume " + volume.getName() + " is a disk without a claim",
                        "use it through a claim, and " + LIST_IT));
        return Stream.concat(hostPaths, Stream.concat(facts.claims().stream().map(claim -> of(claim, facts)), disks)
                .filter(_ -> facts.standby().isEmpty())).toList();
    }

    /** Whether a claim's volume keeps the pod from every other node. */
    static boolean ties(Claim claim) {
        return claim instanceof Claim.Bound bound && (!bound.reachable() || namesOneHost(bound.volume()));
    }

    private static OutagePart of(Claim claim, OutageFacts facts) {
        String subject = "claim " + claim.name();
        return switch (claim) {
            case Claim.Bound bound -> ofVolume(subject, bound, facts);
            case Claim.Unknown unknown when isShared(unknown.accessModes()) -> noDetach(subject);
            case Claim.Unknown unknown when unknown.accessModes().isEmpty() ->
                part(Delay.UNKNOWN, false, subject + " is unknown: " + unknown.why(), "");
            case Claim.Unknown unknown -> part(Delay.UNKNOWN, true, subject + " is " + unknown.accessModes().getFirst()
                    + ", so " + UNLESS_LISTED + " (" + unknown.why() + ")", LIST_IT);
        };
    }

    private static OutagePart ofVolume(String subject, Claim.Bound claim, OutageFacts facts) {
        PersistentVolumeSpec spec = claim.volume().getSpec();
        if (ties(claim)) {
            String kind = spec.getLocal() != null ? "local " : spec.getHostPath() != null ? "hostPath " : "";
            return part(Delay.INDEFINITE, true, subject + " ties the pod to its node: the node affinity of its " + kind
                    + "volume " + claim.volume().getMetadata().getName() + " allows no other",
                    namesOneHost(claim.volume()) ? MOVE_DATA : "add a node that it allows, or " + MOVE_DATA);
        }
        if (spec.getHostPath() != null) {
            return leftBehind(subject);
        }
        if (isShared(claim.accessModes()) || spec.getNfs() != null || !claim.attached()) {
            return noDetach(subject);
        }
        Optional<String> driver = CsiVolume.of(claim.volume()).map(CsiVolume::driver);
        String named = subject + driver.map(name -> " of driver " + name).orElse("");
        if (OutageEstimator.staysOnLostNode(facts)) {
            return part(Delay.INDEFINITE, true, named + " stays attached as long as the lost pod exists",
                    "let a controller remove the pod, and " + LIST_IT);
        }
        if (driver.isEmpty()) {
            return part(FORCED_DETACH, true, subject + " has no CSI driver, so Kubernetes waits before it detaches it",
                    "use a CSI driver, and " + LIST_IT);
        }
        if (facts.controller() instanceof Controller.Unknown(String why)) {
            return part(Delay.UNKNOWN, true, named + ": " + UNLESS_LISTED + ", and " + why, LIST_IT);
        }
        return facts.controller() instanceof Controller.Present(List<String> listed) && listed.contains(driver.get())
                ? part(MOVE, false,
                        named + " is moved when the lease has expired; the driver's own detach and attach come on top",
                        "")
                : part(FORCED_DETACH, true,
                        named + " stays on the lost node, because that driver is not listed as fencing", LIST_IT);
    }

    private static OutagePart noDetach(String subject) {
        return part(Delay.NONE, false, subject + " needs no detach", "");
    }

    private static OutagePart leftBehind(String subject) {
        return part(Delay.NONE, true,
                subject + " is a hostPath, which ties its data to the node: a pod on another starts without it",
                "if the data matters, keep it on a volume that other nodes can attach");
    }

    private static OutagePart part(Delay delay, boolean large, String cause, String remedy) {
        return new OutagePart(Kind.VOLUME, delay, large, cause, remedy);
    }

    private static boolean isShared(List<String> accessModes) {
        return accessModes.stream().anyMatch(mode -> mode.endsWith("Many"));
    }

    /** Sockets and devices hold no data. */
    private static boolean isWritten(PodSpec pod, Volume volume) {
        return Stream.of("Socket", "CharDevice").noneMatch(type -> type.equals(volume.getHostPath().getType()))
                && PodContainers.all(pod).flatMap(container -> container.getVolumeMounts().stream()).anyMatch(
                        mount -> Objects.equals(volume.getName(), mount.getName())
                                && !Boolean.TRUE.equals(mount.getReadOnly()));
    }

    private static boolean namesOneHost(PersistentVolume volume) {
        List<List<String>> hosts = Stream.ofNullable(volume.getSpec().getNodeAffinity())
                .flatMap(affinity -> Stream.ofNullable(affinity.getRequired()))
                .flatMap(required -> required.getNodeSelectorTerms().stream())
                .map(term -> Stream.concat(term.getMatchExpressions().stream(), term.getMatchFields().stream())
                        .filter(rule -> HOST_KEYS.contains(String.valueOf(rule.getKey()))
                                && "In".equals(rule.getOperator()))
                        .flatMap(rule -> rule.getValues().stream()).toList())
                .distinct().toList();
        return hosts.size() == 1 && hosts.getFirst().size() == 1;
    }
}
