package dev.highlander.image;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.cloud.tools.jib.api.Containerizer;
import com.google.cloud.tools.jib.api.Jib;
import com.google.cloud.tools.jib.api.TarImage;
import com.google.cloud.tools.jib.api.buildplan.ImageFormat;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PlatformsTest {
    @TempDir
    Path folder;

    @Test
    void theIndexNamesEachPlatformsImageAndHasItsBlobs() throws Exception {
        ImageIndex index = ImageIndex.of(new TreeMap<>(Map.of("amd64", image("amd64"), "arm64", image("arm64"))),
                folder.resolve("layout"));

        JsonNode manifests = index.json(index.digest()).path("manifests");
        assertThat(index.digest()).isEqualTo("sha256:" + Checksums.sha256(index.blob(index.digest())));
        assertThat(manifests.findValuesAsText("architecture")).containsExactly("amd64", "arm64");
        for (JsonNode entry : manifests) {
            JsonNode manifest = index.json(entry.path("digest").asText());
            assertThat(index.json(manifest.at("/config/digest").asText()).at("/config/Labels/for"))
                    .isEqualTo(entry.at("/platform/architecture"));
            assertThat(index.blob(manifest.at("/layers/0/digest").asText())).isNotEmptyFile();
        }
    }

    @Test
    void anotherPlatformsJarsHaveItsGateAndKeepTheirTimes() throws IOException {
        Path built = Files.createDirectories(folder.resolve("built"));
        Path library = Files.setLastModifiedTime(Files.writeString(built.resolve("theirs-2.jar"), "theirs"),
                FileTime.fromMillis(5000));
        try (FileSystem jar = FileSystems.newFileSystem(built.resolve("highlander-guard-1.jar"),
                Map.of("create", "true"))) {
            Files.createDirectories(jar.getPath(GuardJar.GATE).getParent());
            Files.writeString(jar.getPath(GuardJar.GATE), "for amd64");
            Files.writeString(jar.getPath("Agent.class"), "portable");
        }
        Platform arm = new ForeignPlatform("arm64", folder, new Platform.Jdk("Debian", "25"), folder);
        Files.writeString(arm.gate(), "for arm64");

        Path jars = arm.jars(built);

        try (FileSystem jar = FileSystems.newFileSystem(jars.resolve("highlander-guard-1.jar"))) {
            assertThat(jar.getPath(GuardJar.GATE)).hasContent("for arm64");
            assertThat(jar.getPath("Agent.class")).hasContent("portable");
        }
        assertThat(Files.getLastModifiedTime(jars.resolve("theirs-2.jar")))
                .isEqualTo(Files.getLastModifiedTime(library));
    }

    @Test
    void anInstallationGetsOnlyTheImagePropertiesThatAreSet() throws Exception {
        assertThat(ReleaseImage.named("registry.example.com/ours:1", List.of("amd64", "arm64")).javaOptions())
                .isEqualTo("""
                        -Dhighlander.release.image=registry.example.com/ours:1
                        -Dhighlander.release.architectures=amd64,arm64
                        """);
        assertThat(new ReleaseImage(Optional.empty(), List.of("arm64")).javaOptions())
                .isEqualTo("-Dhighlander.release.architectures=arm64\n");
    }

    private Path image(String architecture) throws Exception {
        Path tar = folder.resolve(architecture + ".tar");
        Jib.fromScratch().setFormat(ImageFormat.OCI).addLabel("for", architecture)
                .addLayer(List.of(Files.writeString(folder.resolve(architecture), architecture)), "/")
                .containerize(Containerizer.to(TarImage.at(tar).named("ours:1"))
                        .setApplicationLayersCache(folder.resolve("cache"))
                        .setBaseImageLayersCache(folder.resolve("cache")));
        return tar;
    }
}
