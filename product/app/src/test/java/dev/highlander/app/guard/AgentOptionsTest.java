package dev.highlander.app.guard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.workloads.base.api.WorkloadSettings;
import dev.highlander.workloads.injected.manifest.InjectOptions;
import dev.highlander.workloads.injected.manifest.Injector;
import dev.highlander.workloads.injected.manifest.Manifest;
import dev.highlander.workloads.injected.manifest.Uninjector;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class AgentOptionsTest {
    private final Properties system = new Properties();
    private final List<String> warnings = new ArrayList<>();

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "--policy-installed                 | release:1 | amd64,arm64",
        "--image release:1                  | release:1 | amd64,arm64",
        "--architecture arm64               | release:1 | arm64",
        "--image own:1                      | own:1     | ''",
        "--image own:1 --architecture s390x | own:1     | s390x"})
    void aReleaseKnowsItsImageAndOnlyThatImagesArchitectures(String line, String image, String architectures) {
        InjectOptions.Agent agent = released(line);
        assertThat(agent.image()).isEqualTo(image);
        assertThat(String.join(",", agent.architectures())).isEqualTo(architectures);
        assertThat(warnings).isEmpty();
    }

    @Test
    void nonReleaseBuildAdvisesPassingAnImage() {
        InjectOptions.Agent agent = CommandLine.populateCommand(new AgentOptions()).checked(system, warnings::add);
        assertThat(agent.image()).isEqualTo(WorkloadSettings.DEFAULT_GUARD_IMAGE);
        assertThat(agent.architectures()).isEmpty();
        assertThat(warnings).singleElement().asString().contains("pass --image IMAGE");
    }

    @ParameterizedTest
    @ValueSource(strings = {"",
        "affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: disk, operator: Exists}]}]}}},"})
    void everyPodIsConfinedAndUninjectRestoresTheOriginal(String affinity) {
        String plain = """
                ---
                {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {selector: {matchLabels: {app: web}},
                  template: {metadata: {labels: {app: web}}, spec: {%s containers: [{name: web, image: web, command: [run]}]}}}}
                """
                .formatted(affinity);
        Manifest manifest = Manifest.read("plain", plain);
        new Injector(new InjectOptions(released("--policy-installed"), Duration.ofSeconds(15), Optional.empty(),
                Set.of(), Optional.empty(), Optional.empty(), List.of(), Optional.empty(), Optional.empty(), false,
                true, true), (_, _) -> {
                    throw new IOException("no registry");
                }, warnings::add).inject(manifest);

        Manifest guarded = Manifest.read("guarded", manifest.text());
        assertThat(guarded.objects()).filteredOn(object -> object.tree().at("/spec/template").isObject()).hasSize(3)
                .allSatisfy(object -> assertThat(object.tree().at("/spec/template/spec/affinity").toString())
                        .contains("kubernetes.io/arch", "[\"amd64\",\"arm64\"]"));

        Uninjector.uninject(guarded, Set.of(), warnings::add);
        assertThat(Manifest.read("restored", guarded.text()).objects()).singleElement()
                .satisfies(object -> assertThat(object.podSpec())
                        .isEqualTo(Manifest.read("plain", plain).objects().getFirst().podSpec()));
    }

    private InjectOptions.Agent released(String line) {
        system.setProperty("highlander.release.image", "release:1");
        system.setProperty("highlander.release.architectures", "amd64, arm64");
        return CommandLine.populateCommand(new AgentOptions(), line.split(" ")).checked(system, warnings::add);
    }
}
