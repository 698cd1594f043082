package dev.highlander.workloads.guard.storage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.highlander.workloads.base.objects.PodContainers;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * What is known of one volume of a pod.
 *
 * @param source as the pod's spec has it
 * @param mountedReadOnly whether it is mounted, and every container mounts it read-only
 * @param accepted whether its owner has accepted {@link LateWrites}
 * @param bound the PersistentVolume of its claim
 * @param unknown why the PersistentVolume of its claim is not known
 */
public record PodVolume(Volume source, boolean mountedReadOnly, boolean accepted, Optional<PersistentVolume> bound,
        Optional<String> unknown, Detach detach) {
    private static final JsonMapper JSON = new JsonMapper();
    /** The sources that the kubelet fills and deletes with the pod. A volume without a source is an {@code emptyDir}. */
    private static final Set<String> POD_LOCAL = Set.of("emptyDir", "configMap", "secret", "projected", "downwardAPI",
            "image", "gitRepo");
    /** The fields of a PersistentVolume's spec that are objects, and not its source. */
    private static final Set<String> NO_SOURCES = Set.of("capacity", "claimRef", "nodeAffinity");

    /** What its VolumeAttachment on the pod's node shows of the driver. */
    public enum Detach {
        /** The driver is called to detach it, or nothing shows otherwise. */
        BY_DRIVER,
        /** The pod has mounted it without a VolumeAttachment. */
        NOT_ATTACHED,
        /** Kubernetes attaches and detaches it without calling the driver. */
        DOES_NOTHING
    }

    /** The volumes that keep data outside the pod, as far as its spec shows them. No claim has been read yet. */
    public static List<PodVolume> of(PodSpec pod) {
        List<PodVolume> volumes = new ArrayList<>();
        for (Volume source : pod.getVolumes()) {
            PodVolume volume = new PodVolume(source, isMountedReadOnly(pod, source.getName()), false, Optional.empty(),
                    Optional.empty(), Detach.BY_DRIVER);
            if (!POD_LOCAL.contains(volume.type())) {
                volumes.add(volume.claim().isPresent() ? volume.unknownBecause("it has not been read") : volume);
            }
        }
        return volumes;
    }

    public PodVolume boundTo(PersistentVolume volume) {
        return new PodVolume(source, mountedReadOnly, accepted, Optional.of(volume), Optional.empty(), detach);
    }

    public PodVolume unknownBecause(String why) {
        return new PodVolume(source, mountedReadOnly, accepted, Optional.empty(), Optional.of(why), detach);
    }

    public PodVolume with(Detach observed) {
        return new PodVolume(source, mountedReadOnly, accepted, bound, unknown, observed);
    }

    /** The same volume, accepted if its own name or that of its claim is among the names. */
    public PodVolume acceptedIfIn(Set<String> names) {
        boolean named = names.contains(name()) || claim().filter(names::contains).isPresent();
        return new PodVolume(source, mountedReadOnly, accepted || named, bound, unknown, detach);
    }

    /** The same volume, accepted if the names in its claim's annotation include it or {@code true}. */
    public PodVolume acceptedByClaim(Set<String> names) {
        return acceptedIfIn(names.contains("true") ? Set.of(name()) : names);
    }

    public String name() {
        return String.valueOf(source.getName());
    }

    public Optional<String> claim() {
        return Optional.ofNullable(source.getPersistentVolumeClaim()).map(used -> used.getClaimName());
    }

    /** How a message names it, such as {@code claim data-db-0} or {@code volume share}. */
    public String subject() {
        return claim().map(claim -> "claim " + claim).orElse("volume " + name());
    }

    /** The name of its source's field, such as {@code nfs} or {@code csi}. For a bound claim, that is the PersistentVolume's source. */
    public String type() {
        return typedSource().getKey();
    }

    /** Empty if no CSI driver can attach it. */
    public Optional<CsiVolume> csi() {
        return bound.isPresent() ? CsiVolume.of(bound.get()) : CsiVolume.of(source);
    }

    /** Whether another node can mount it only after Kubernetes has detached it from this one. */
    public boolean needsDetach() {
        return !isShared() && detach != Detach.NOT_ATTACHED
                && (claim().isPresent() || csi().isPresent() || List.of("iscsi", "fc", "rbd").contains(type()));
    }

    /** The access mode by which Kubernetes attaches it to several nodes at once. The PersistentVolume's modes decide that, not the claim's. */
    Optional<String> multiNodeMode() {
        return bound.stream().flatMap(volume -> volume.getSpec().getAccessModes().stream())
                .filter(mode -> String.valueOf(mode).endsWith("Many")).findFirst();
    }

    /**
     * Read-only mounts in the containers are not enough for a disk: the node still mounts it writable, and its kernel writes the journal. Nor is a
     * PersistentVolume's own {@code readOnly}, as the kubelet takes that flag from the pod's claim.
     */
    boolean isReadOnly() {
        return (bound.isEmpty() && typedSource().getValue().path("readOnly").asBoolean())
                || (claim().isPresent() && Boolean.TRUE.equals(source.getPersistentVolumeClaim().getReadOnly()))
                || (mountedReadOnly && (isShared() || source.getCsi() != null));
    }

    /** The fields of its source, such as {@code volumeHandle}, together with its CSI attributes. */
    Map<String, String> attributes() {
        Map<String, String> attributes = new TreeMap<>();
        JsonNode fields = typedSource().getValue();
        fields.path("volumeAttributes").forEachEntry((key, value) -> attributes.put(key, value.asText()));
        fields.forEachEntry((key, value) -> attributes.put(key, value.asText()));
        return attributes;
    }

    private boolean isShared() {
        return multiNodeMode().isPresent() || List.of("nfs", "hostPath").contains(type());
    }

    /** Kubernetes has some thirty sources, and adds more. As JSON they need no list here. */
    private Map.Entry<String, JsonNode> typedSource() {
        JsonNode fields = JSON.valueToTree(bound.isPresent() ? bound.get().getSpec() : source);
        return fields.propertyStream()
                .filter(field -> field.getValue().isObject() && !NO_SOURCES.contains(field.getKey())).findFirst()
                .orElse(Map.entry("emptyDir", MissingNode.getInstance()));
    }

    private static boolean isMountedReadOnly(PodSpec pod, String name) {
        List<VolumeMount> mounts = PodContainers.all(pod).flatMap(container -> container.getVolumeMounts().stream())
                .filter(mount -> Objects.equals(name, mount.getName())).toList();
        return !mounts.isEmpty() && mounts.stream().allMatch(mount -> Boolean.TRUE.equals(mount.getReadOnly()));
    }
}
