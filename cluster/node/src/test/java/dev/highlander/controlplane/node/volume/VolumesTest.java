package dev.highlander.controlplane.node.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.controlplane.node.env.Environment;
import dev.highlander.controlplane.node.env.PodFields;
import dev.highlander.controlplane.node.env.NoObjects;
import dev.highlander.controlplane.node.runtime.Mount;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VolumesTest {
    private static final Pod POD = new PodBuilder().withNewSpec().endSpec().build();

    private final Path root;
    private final Map<String, ConfigMap> maps = new HashMap<>();
    private final Map<String, PersistentVolumeClaim> claims = new HashMap<>();
    private final Map<String, PersistentVolume> persistent = new HashMap<>();
    private final Volumes volumes = new Volumes(new NoObjects() {
        @Override
        public Optional<ConfigMap> configMap(String namespace, String name) {
            return Optional.ofNullable(maps.get(name));
        }

        @Override
        public Optional<PersistentVolumeClaim> claim(String namespace, String name) {
            return Optional.ofNullable(claims.get(name));
        }

        @Override
        public Optional<PersistentVolume> volume(String name) {
            return Optional.ofNullable(persistent.get(name));
        }

        @Override
        public Optional<Node> node(String name) {
            return Optional.of(new NodeBuilder().withNewMetadata().withName(name)
                    .addToLabels("kubernetes.io/hostname", name).endMetadata().build());
        }
    }, (_, _) -> "token");

    VolumesTest(@TempDir Path root) {
        this.root = root;
    }

    private Map<String, Path> prepare(Volume... list) throws Exception {
        var pod = new PodBuilder().withNewMetadata().withName("web").withNamespace("shop").withUid("u")
                .addToLabels("app", "web")
                .endMetadata().withNewSpec().withNodeName("node-a").withVolumes(list).endSpec().build();
        return volumes.prepare(new PodFields(pod, "127.0.0.1", "127.0.0.1", Map.of()), root, Map.of());
    }

    private static Volume mapVolume() {
        return new VolumeBuilder().withName("conf").withNewConfigMap().withName("conf").endConfigMap().build();
    }

    private static Volume claimVolume() {
        return new VolumeBuilder().withName("data").withNewPersistentVolumeClaim().withClaimName("data")
                .endPersistentVolumeClaim().build();
    }

    private static PersistentVolumeClaimBuilder claim(String phase) {
        return new PersistentVolumeClaimBuilder().withNewMetadata().withName("data").withUid("c").endMetadata()
                .withNewSpec().withVolumeName("disk").endSpec().withNewStatus().withPhase(phase).endStatus();
    }

    private void disk(Path path, String node) {
        persistent.put("disk", new PersistentVolumeBuilder().withNewMetadata().withName("disk").endMetadata()
                .withNewSpec().withNewClaimRef().withName("data").withUid("c").endClaimRef()
                .withNewLocal().withPath(path.toString()).endLocal()
                .withNewNodeAffinity().withNewRequired().addNewNodeSelectorTerm().addNewMatchExpression()
                .withKey("kubernetes.io/hostname").withOperator("In").withValues(node).endMatchExpression()
                .endNodeSelectorTerm().endRequired().endNodeAffinity().endSpec().build());
    }

    @Test
    void foreignEntriesStopNoRefresh() throws Exception {
        maps.put("conf", new ConfigMapBuilder().addToData("password", "old").addToData("dropped", "x").build());
        prepare(mapVolume());
        Path volume = root.resolve("conf");
        Path cached = Files.writeString(Files.createDirectory(volume.resolve("__pycache__")).resolve("job.pyc"), "x");
        Files.createSymbolicLink(volume.resolve("..data/dangling"), Path.of("nowhere"));
        Files.delete(volume.resolve("password"));
        Files.writeString(volume.resolve("password"), "edited");

        maps.put("conf", new ConfigMapBuilder().addToData("password", "new").build());
        prepare(mapVolume());

        assertThat(volume.resolve("password")).hasContent("new");
        assertThat(volume.resolve("dropped")).doesNotExist();
        assertThat(cached).exists();
    }

    @Test
    void aClaimIsWhereItsVolumeIs() throws Exception {
        Path disk = Files.createDirectory(root.resolve("disk"));
        disk(disk, "node-a");
        claims.put("data", claim("Bound").build());
        assertThat(prepare(claimVolume())).containsEntry("data", disk);
    }

    @Test
    void aClaimThatCannotBeUsedSaysWhy() {
        assertThatThrownBy(() -> prepare(claimVolume())).hasMessageContaining("\"data\" not found");
        claims.put("data", claim("Pending").build());
        assertThatThrownBy(() -> prepare(claimVolume())).hasMessageContaining("\"data\" is not bound");
        claims.put("data", claim("Bound").editMetadata().withDeletionTimestamp("2026-01-02T03:04:05Z").endMetadata()
                .build());
        assertThatThrownBy(() -> prepare(claimVolume())).hasMessageContaining("is being deleted");
        claims.put("data", claim("Bound").build());
        disk(root.resolve("lost"), "node-a");
        assertThatThrownBy(() -> prepare(claimVolume())).hasMessageContaining("lost\" does not exist");
        disk(root, "node-b");
        assertThatThrownBy(() -> prepare(claimVolume())).hasMessageContaining("cannot be used on node node-a");
    }

    @Test
    void aChangedConfigMapReplacesAllFilesAtOnce() throws Exception {
        maps.put("conf", new ConfigMapBuilder().addToData("a", "1").addToData("b", "1").build());
        Path volume = prepare(mapVolume()).getOrDefault("conf", root);
        Path before = volume.resolve("..data").toRealPath();
        assertThat(volume.resolve("a")).hasContent("1").isSymbolicLink();
        prepare(mapVolume());
        assertThat(volume.resolve("..data").toRealPath()).as("nothing has changed").isEqualTo(before);

        maps.put("conf", new ConfigMapBuilder().addToData("a", "2").addToData("c", "2").build());
        prepare(mapVolume());
        assertThat(volume.resolve("a")).hasContent("2");
        assertThat(volume.resolve("c")).hasContent("2");
        assertThat(Files.exists(volume.resolve("b"), java.nio.file.LinkOption.NOFOLLOW_LINKS)).isFalse();
        assertThat(before).doesNotExist();
        try (var sets = Files.list(volume)) {
            assertThat(sets.filter(path -> path.getFileName().toString().startsWith("..set-"))).hasSize(1);
        }
    }

    @Test
    void itemsChooseKeysPathsAndModes() throws Exception {
        maps.put("conf",
                new ConfigMapBuilder().addToData("a", "1").addToData("b", "2").addToBinaryData("bin", "AAE=").build());
        Volume volume = new VolumeBuilder().withName("conf").withNewConfigMap().withName("conf").withDefaultMode(0440)
                .addNewItem()
                .withKey("a").withPath("deep/er/a.txt").withMode(0700).endItem().addNewItem().withKey("bin")
                .withPath("bin").endItem()
                .endConfigMap().build();
        Path path = prepare(volume).getOrDefault("conf", root);
        assertThat(path.resolve("deep/er/a.txt")).hasContent("1");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path.resolve("deep/er/a.txt"))))
                .isEqualTo("rwx------");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path.resolve("bin"))))
                .isEqualTo("r--r-----");
        assertThat(path.resolve("bin")).hasBinaryContent(new byte[]{0, 1});
        assertThat(path.resolve("b")).doesNotExist();
    }

    @Test
    void namesMissingConfigMapUnlessOptional() throws Exception {
        assertThatThrownBy(() -> prepare(mapVolume()))
                .hasMessage("MountVolume.SetUp failed for volume \"conf\" : configmap \"conf\" not found");
        Volume optional = new VolumeBuilder().withName("conf").withNewConfigMap().withName("conf").withOptional(true)
                .endConfigMap()
                .build();
        assertThat(prepare(optional).getOrDefault("conf", root.resolve("x"))).isDirectory();
    }

    @Test
    void aProjectedVolumeHoldsFieldsAndTokensAndMaps() throws Exception {
        maps.put("conf", new ConfigMapBuilder().addToData("a", "1").build());
        Volume volume = new VolumeBuilder().withName("all").withNewProjected().addNewSource().withNewConfigMap()
                .withName("conf")
                .endConfigMap().endSource().addNewSource().withNewDownwardAPI().addNewItem().withPath("labels")
                .withNewFieldRef("v1", "metadata.labels").endItem().endDownwardAPI().endSource().addNewSource()
                .withNewServiceAccountToken().withPath("token").endServiceAccountToken().endSource().endProjected()
                .build();
        Path path = prepare(volume).getOrDefault("all", root);
        assertThat(path.resolve("a")).hasContent("1");
        assertThat(path.resolve("labels")).hasContent("app=\"web\"");
        assertThat(path.resolve("token")).hasContent("token");
    }

    @Test
    void noFileLeavesItsVolume() {
        maps.put("conf", new ConfigMapBuilder().addToData("a", "1").build());
        Volume volume = new VolumeBuilder().withName("conf").withNewConfigMap().withName("conf").addNewItem()
                .withKey("a")
                .withPath("x/../../y").endItem().endConfigMap().build();
        assertThatThrownBy(() -> prepare(volume)).hasMessageContaining("leaves the volume");
    }

    @Test
    void validatesHostPathType() throws Exception {
        Path file = Files.createFile(root.resolve("file"));
        assertThatThrownBy(() -> prepare(host(file, "Directory"))).hasMessageContaining("is not a Directory");
        assertThatThrownBy(() -> prepare(host(root.resolve("none"), ""))).hasMessageContaining("does not exist");
        assertThat(prepare(host(root.resolve("made"), "DirectoryOrCreate"))).containsEntry("host",
                root.resolve("made"));
        assertThat(root.resolve("made")).isDirectory();
    }

    @Test
    void aSubPathStaysInsideItsVolume() throws Exception {
        Path volume = Files.createDirectory(root.resolve("v"));
        Files.createSymbolicLink(volume.resolve("out"), Path.of("/etc"));
        Environment environment = new Environment(Map.of("NAME", "sub"), List.of(), List.of());
        assertThat(Volumes.mounts(POD, mounting("$(NAME)/dir"), Map.of("v", volume), environment))
                .containsExactly(new Mount("v", volume.toRealPath().resolve("sub/dir"), "/data", false));
        assertThatThrownBy(() -> Volumes.mounts(POD, mounting("../x"), Map.of("v", volume), environment))
                .hasMessageContaining("leaves");
        assertThatThrownBy(() -> Volumes.mounts(POD, mounting("out"), Map.of("v", volume), environment))
                .hasMessageContaining("link");
    }

    @Test
    void aNewSubPathGetsTheModeOfItsVolume() throws Exception {
        Path volume = Files.createDirectory(root.resolve("v"));
        Files.setAttribute(volume, "unix:mode", 02777);
        List<Mount> mounts = Volumes.mounts(POD, mounting("sub"), Map.of("v", volume),
                new Environment(Map.of(), List.of(), List.of()));
        assertThat(Files.getAttribute(mounts.getFirst().source(), "unix:mode"))
                .isEqualTo(Files.getAttribute(volume, "unix:mode"));
    }

    private static Container mounting(String subPath) {
        return new ContainerBuilder().withName("main").addNewVolumeMount().withName("v").withMountPath("/data/")
                .withSubPathExpr(subPath).endVolumeMount().build();
    }

    private static Volume host(Path path, String type) {
        return new VolumeBuilder().withName("host").withNewHostPath(path.toString(), type).build();
    }
}
