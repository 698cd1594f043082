package dev.highlander.controlplane.controllers.volume;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.io.FileTree;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.NodeSelectorTermBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.fabric8.kubernetes.api.model.storage.StorageClassBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Creates and deletes the directories behind local volumes. Capacity is not enforced.
 *
 * <p>A directory is named after its volume, and the volume after its claim's UID, so creation is idempotent. Only such
 * directories are ever deleted, whatever path a PV specifies.
 */
final class LocalDirectories {
    private static final String CLASS = "local-directory";
    private static final String HOST_NAME = "kubernetes.io/hostname";

    private final Path root;

    /** Keeps volumes under {@code root}, which need not exist yet. */
    LocalDirectories(Path root) {
        this.root = root.toAbsolutePath().normalize();
    }

    /** Returns the default storage class. */
    static StorageClass storageClass() {
        return new StorageClassBuilder().withNewMetadata().withName(CLASS)
                .withAnnotations(Map.of(VolumeAnnotations.DEFAULT_CLASS, "true")).endMetadata()
                .withProvisioner(LocalVolumes.PROVISIONER)
                .withReclaimPolicy("Delete")
                .withVolumeBindingMode("WaitForFirstConsumer")
                .build();
    }

    /** Returns why a directory cannot satisfy the claim; empty if it can. */
    static Optional<String> objection(PersistentVolumeClaim claim) {
        var spec = claim.getSpec();
        if ("Block".equals(spec.getVolumeMode())) {
            return Optional.of("a directory cannot be a block device; volumeMode must be Filesystem");
        }
        if (spec.getSelector() != null) {
            return Optional.of("a dynamically provisioned volume has no labels that a selector could match");
        }
        return spec.getDataSource() == null && spec.getDataSourceRef() == null
                ? Optional.empty()
                : Optional.of("a directory begins empty; dataSource is not supported");
    }

    /**
     * Creates the directory and builds its PersistentVolume.
     *
     * @param node the node for the volume's node affinity
     */
    PersistentVolume make(PersistentVolumeClaim claim, Node node, String reclaimPolicy) throws IOException {
        String name = "pvc-" + claim.getMetadata().getUid();
        Path directory = root.resolve(name);
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(directory);
            // The pod may run as any user.
            Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));
        }
        String host = requireNonNullElse(node.getMetadata().getLabels(), Map.<String, String>of())
                .getOrDefault(HOST_NAME, node.getMetadata().getName());
        return new PersistentVolumeBuilder().withNewMetadata().withName(name)
                .withAnnotations(Map.of(VolumeAnnotations.PROVISIONED_BY, LocalVolumes.PROVISIONER)).endMetadata()
                .withNewSpec()
                .withCapacity(Map.of("storage", claim.getSpec().getResources().getRequests().get("storage")))
                .withAccessModes(claim.getSpec().getAccessModes())
                .withVolumeMode("Filesystem")
                .withStorageClassName(VolumeAnnotations.className(claim))
                .withPersistentVolumeReclaimPolicy(reclaimPolicy)
                .withNewClaimRef().withApiVersion("v1").withKind("PersistentVolumeClaim")
                .withNamespace(claim.getMetadata().getNamespace()).withName(claim.getMetadata().getName())
                .withUid(claim.getMetadata().getUid()).endClaimRef()
                .withNewLocal().withPath(directory.toString()).endLocal()
                .withNewNodeAffinity().withNewRequired().withNodeSelectorTerms(new NodeSelectorTermBuilder()
                        .withMatchExpressions(new NodeSelectorRequirement(HOST_NAME, "In", List.of(host))).build())
                .endRequired().endNodeAffinity()
                .endSpec().build();
    }

    /** Whether the volume's path is exactly its own directory under the root. */
    boolean has(PersistentVolume volume) {
        var local = volume.getSpec().getLocal();
        Path directory = root.resolve(volume.getMetadata().getName()).normalize();
        return root.equals(directory.getParent()) && local != null && directory.toString().equals(local.getPath());
    }

    /**
     * Deletes a volume's directory recursively, if it exists.
     *
     * @param volume must satisfy {@link #has}
     */
    void delete(PersistentVolume volume) throws IOException {
        if (!has(volume)) {
            throw new IllegalArgumentException(
                    "volume " + volume.getMetadata().getName() + " is not a directory under " + root);
        }
        FileTree.delete(root.resolve(volume.getMetadata().getName()));
    }
}
