package dev.highlander.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SbomTest {
    private static final Platform.Jdk JDK = new HostPlatform(Checkout.current()).jdk();

    @TempDir
    Path folder;

    private Path jars() throws IOException {
        return Files.createDirectories(folder.resolve("lib"));
    }

    private Path mavenBom() throws IOException {
        Files.writeString(jars().resolve("highlander-app-1.jar"), "ours");
        Path theirs = Files.writeString(jars().resolve("theirs-2.jar"), "theirs");
        return Files.writeString(folder.resolve("bom.json"),
                """
                        {"metadata": {"component": {"bom-ref": "app", "group": "dev.highlander", "name": "highlander-app", "version": "1"}},
                         "components": [{"group": "org.example", "name": "theirs", "version": "2",
                           "hashes": [{"alg": "SHA-256", "content": "%s"}], "licenses": [{"license": {"id": "MIT"}}]}],
                         "dependencies": [{"ref": "app", "dependsOn": []}]}
                        """
                        .formatted(Checksums.sha256(theirs)));
    }

    @Test
    void listsRuntimeAndChecksumsOfOwnJars() throws IOException {
        Sbom sbom = Sbom.of(mavenBom(), jars(), JDK);

        assertThat(sbom.thirdParties()).containsExactly(
                "openjdk " + Runtime.version() + ": GPL-2.0-only WITH Classpath-exception-2.0",
                "org.example:theirs 2: MIT");
        assertThat(sbom.write(folder.resolve("out.json"))).content()
                .contains(Checksums.sha256(jars().resolve("highlander-app-1.jar")));
    }

    @Test
    void aModifiedThirdPartyJarIsNotShipped() throws IOException {
        Path bom = mavenBom();
        Files.writeString(jars().resolve("theirs-2.jar"), "rewritten");

        assertThatThrownBy(() -> Sbom.of(bom, jars(), JDK)).hasMessageContaining("theirs-2.jar differs");
    }

    @Test
    void aJarThatWeRewriteIsListedWithItsOriginal() throws IOException {
        Sbom sbom = Sbom.of(mavenBom(), jars(), JDK);
        Path jar = jars().resolve("theirs-2.jar");
        String original = Checksums.sha256(jar);
        sbom.recordChange(Files.writeString(jar, "rewritten"), "why");

        JsonNode listed = new ObjectMapper().readTree(sbom.write(folder.resolve("out.json")).toFile())
                .at("/components/0");
        assertThat(listed.path("hashes").findValuesAsText("content")).containsExactly(Checksums.sha256(jar));
        assertThat(listed.at("/pedigree/ancestors/0/hashes/0/content").asText()).isEqualTo(original);
    }

    @Test
    void aJarThatIsNotListedIsNotShipped() throws IOException {
        Path bom = mavenBom();
        Files.writeString(jars().resolve("theirs-1.jar"), "left by an earlier build");

        assertThatThrownBy(() -> Sbom.of(bom, jars(), JDK)).hasMessageContainingAll("does not list", "theirs-1.jar");
    }
}
