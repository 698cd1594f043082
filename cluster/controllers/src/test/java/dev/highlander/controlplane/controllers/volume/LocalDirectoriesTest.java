package dev.highlander.controlplane.controllers.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalDirectoriesTest {
    private static final PersistentVolumeClaim CLAIM = new PersistentVolumeClaimBuilder().withNewMetadata()
            .withNamespace("default").withName("data").withUid("1234").endMetadata().withNewSpec()
            .withAccessModes("ReadWriteOnce").withStorageClassName("local-directory").withNewResources()
            .addToRequests("storage", new Quantity("1Gi")).endResources().endSpec().build();

    private final Path root;
    private final LocalDirectories directories;

    LocalDirectoriesTest(@TempDir Path directory) {
        this.root = directory.resolve("volumes");
        this.directories = new LocalDirectories(root);
    }

    private PersistentVolume make() throws Exception {
        return directories.make(CLAIM, new NodeBuilder().withNewMetadata().withName("a").endMetadata().build(),
                "Delete");
    }

    @Test
    void makingItTwiceFindsTheFirst() throws Exception {
        PersistentVolume volume = make();
        Files.writeString(root.resolve("pvc-1234/file"), "kept");
        assertThat(make()).isEqualTo(volume);
        assertThat(root.resolve("pvc-1234/file")).hasContent("kept");
    }

    @Test
    void allThatIsInItGoesAndNothingThatItPointsTo(@TempDir Path elsewhere) throws Exception {
        PersistentVolume volume = make();
        Path own = root.resolve("pvc-1234");
        Path closed = Files.createDirectories(own.resolve("closed"));
        Files.writeString(closed.resolve("file"), "x");
        Files.setPosixFilePermissions(closed, PosixFilePermissions.fromString("r-x------"));
        Path precious = Files.writeString(elsewhere.resolve("precious"), "x");
        Files.createSymbolicLink(own.resolve("link"), elsewhere);
        directories.delete(volume);
        assertThat(own).doesNotExist();
        assertThat(precious).exists();
        directories.delete(volume);
    }

    @Test
    void refusesToDeleteDirectoryOutsideTheVolume(@TempDir Path elsewhere) throws Exception {
        for (String name : new String[]{"pvc-1234", "..", "."}) {
            PersistentVolume trick = new PersistentVolumeBuilder(make()).editMetadata().withName(name).endMetadata()
                    .editSpec().withNewLocal().withPath(elsewhere.toString()).endLocal().endSpec().build();
            assertThat(directories.has(trick)).isFalse();
            assertThatThrownBy(() -> directories.delete(trick)).isInstanceOf(IllegalArgumentException.class);
        }
        PersistentVolume above = new PersistentVolumeBuilder(make()).editMetadata().withName("..").endMetadata()
                .editSpec().withNewLocal().withPath(root.resolve("..").normalize().toString()).endLocal().endSpec()
                .build();
        assertThat(directories.has(above)).isFalse();
    }
}
