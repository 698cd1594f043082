package dev.highlander.release;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.app.Main;
import dev.highlander.workloads.injected.manifest.Manifest;
import dev.highlander.workloads.injected.manifest.Uninjector;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The annotations that {@code inject} reads and writes. {@link GuardUpgradeTest} runs what a release has injected. */
@Tag("integration")
class InjectUpgradeTest {
    /** Has every annotation of 0.3.0, and nothing that {@code uninject} would change for safety. */
    private static final String ORIGINAL = """
            apiVersion: v1
            kind: Service
            metadata: {name: web}
            spec: {selector: {app: web}, ports: [{port: 80}]}
            ---
            apiVersion: apps/v1
            kind: Deployment
            metadata:
              name: web
              annotations:
                inject.highlander.plexobject.io/enabled: "true"
                inject.highlander.plexobject.io/lease-duration: 21s
                inject.highlander.plexobject.io/outage-tolerance: 7m
                inject.highlander.plexobject.io/standbys: "2"
                inject.highlander.plexobject.io/container: server
                inject.highlander.plexobject.io/entrypoint: '["/entrypoint.sh", "serve"]'
                inject.highlander.plexobject.io/tenant: team
                inject.highlander.plexobject.io/keep-old-pod: "false"
            spec:
              replicas: 1
              strategy: {type: Recreate}
              selector: {matchLabels: {app: web}}
              template:
                metadata: {labels: {app: web}}
                spec:
                  containers:
                    - {name: proxy, image: "localhost/proxy:1"}
                    - name: server
                      image: localhost/web:1
                      args: [--quiet]
                      env: [{name: A, value: b}]
                      readinessProbe: {httpGet: {path: /, port: 80}}
                      lifecycle: {preStop: {exec: {command: [drain]}}}
            ---
            apiVersion: apps/v1
            kind: StatefulSet
            metadata: {name: db, annotations: {inject.highlander.plexobject.io/enabled: "true"}}
            spec:
              replicas: 1
              selector: {matchLabels: {app: db}}
              template:
                metadata: {labels: {app: db}}
                spec: {containers: [{name: db, image: "localhost/db:1", command: [db]}]}
            ---
            apiVersion: batch/v1
            kind: CronJob
            metadata: {name: report, annotations: {inject.highlander.plexobject.io/enabled: "true"}}
            spec:
              schedule: "@daily"
              concurrencyPolicy: Forbid
              jobTemplate:
                spec:
                  template:
                    spec: {restartPolicy: Never, containers: [{name: report, image: "localhost/report:1", command: [report]}]}
            """;
    /** Since 0.4.0, every container is guarded unless it is passive. */
    static final String WITH_PASSIVE_PROXY = ORIGINAL.replace("template:\n    metadata: {labels: {app: web}}",
            "template:\n    metadata: {labels: {app: web}, annotations: {inject.highlander.plexobject.io/passive: proxy}}");

    @TempDir
    Path directory;

    static List<Fixture> fixtures() throws IOException {
        return Fixture.with(Fixture.INJECTED);
    }

    @ParameterizedTest
    @MethodSource("fixtures")
    void uninjectRestoresManifestInjectedByRelease(Fixture fixture) throws Exception {
        String original = fixture.minor() >= 4 ? WITH_PASSIVE_PROXY : ORIGINAL;
        String injected = fixture.read(Fixture.INJECTED);
        assertAnnotationsWereRead(injected);
        assertThat(injected)
                .contains(
                        fixture.minor() >= 4 ? "web-standby" : "highlander.plexobject.io/replicas: \"3\"");
        assertThat(objects(injected)).filteredOn(object -> object.at("/metadata/annotations")
                .has("highlander.plexobject.io/original")).hasSize(3);

        Manifest manifest = Manifest.read("injected", injected);
        Uninjector.uninject(manifest, Set.of(), _ -> {});

        // The standbys' Deployment stays without replicas, because kubectl apply would not delete it.
        Map<Boolean, List<JsonNode>> byStandby = objects(manifest.text()).stream()
                .collect(Collectors
                        .partitioningBy(object -> object.at("/metadata/name").asText().equals("web-standby")));
        assertThat(byStandby.get(false)).isEqualTo(objects(original));
        assertThat(byStandby.get(true)).allMatch(standbys -> standbys.at("/spec/replicas").asInt(1) == 0);
    }

    @Test
    void theReleasedAnnotationsKeepTheirMeaning() throws Exception {
        String injected = inject(Build.current(), directory, WITH_PASSIVE_PROXY);
        assertAnnotationsWereRead(injected);
        assertThat(objects(injected)).filteredOn(object -> object.path("kind").asText().equals("Deployment"))
                .map(object -> object.at("/spec/replicas").asInt()).containsExactly(1, 2);
    }

    /** What that version's {@code inject} prints, without its warnings. It asks no registry. */
    static String inject(Build build, Path directory, String manifest, String... options)
            throws IOException, InterruptedException {
        Path file = Files.writeString(directory.resolve("manifest.yaml"), manifest);
        try (Child inject = build.start(directory.resolve("inject.log"), Main.class,
                Stream.concat(Stream.of("inject", "--offline", "-f", file.toString()), Stream.of(options)).toArray())) {
            inject.awaitSuccess();
            return inject.output().lines().filter(line -> !line.startsWith("highlander: warning: "))
                    .collect(Collectors.joining("\n", "", "\n"));
        }
    }

    private static void assertAnnotationsWereRead(String injected) {
        JsonNode template = objects(injected).stream()
                .filter(object -> object.path("kind").asText().equals("Deployment")).findFirst().orElseThrow()
                .at("/spec/template");
        assertThat(template.at("/metadata/labels").path("highlander.plexobject.io/tenant").asText()).isEqualTo("team");
        assertThat(template.at("/spec/containers/1/command").valueStream().map(JsonNode::asText))
                .containsSequence("/entrypoint.sh", "serve").contains("--container");
        assertThat(template.at("/spec/initContainers").valueStream().flatMap(agent -> agent.path("env").valueStream())
                .map(variable -> variable.path("name").asText() + "=" + variable.path("value").asText()))
                .contains("GUARD_LEASE_MILLIS=21000", "GUARD_OUTAGE_MILLIS=420000");
    }

    private static List<JsonNode> objects(String manifest) {
        return Stream.of(manifest.split("(?m)^---$")).filter(text -> !text.isBlank()).map(Inventory::yaml).toList();
    }
}
