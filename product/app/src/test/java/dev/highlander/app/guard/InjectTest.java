package dev.highlander.app.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.app.UserError;
import dev.highlander.testkit.TestCluster;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class InjectTest {
    private static final String CONFIG_MAP = """
            ---
            # Source: chart/templates/config.yaml
            apiVersion: v1
            kind: ConfigMap
            metadata: {name: settings}
            data:
              text: |
                grüß
                ---
            """;
    private static final String CHART = CONFIG_MAP
            + """
                    ---
                    apiVersion: v1
                    kind: Service
                    metadata: {name: db}
                    spec: {selector: {app: db}, ports: [{port: 6379}]}
                    ---
                    apiVersion: apps/v1
                    kind: Deployment
                    metadata: {name: db}
                    spec:
                      replicas: 2
                      selector: {matchLabels: {app: db}}
                      template:
                        metadata: {labels: {app: db}}
                        spec:
                          volumes: [{name: settings, configMap: {name: settings, defaultMode: 0644}}]
                          containers:
                            - name: server
                              image: db
                              command: [serve]
                              args: ["on", "010"]
                              ports: [{name: db, containerPort: 6379}]
                              livenessProbe: {tcpSocket: {port: db}, initialDelaySeconds: 20}
                              readinessProbe: {httpGet: {port: 8080, path: /ready}}
                    ---
                    apiVersion: batch/v1
                    kind: CronJob
                    metadata: {name: backup}
                    spec:
                      schedule: "0 3 * * *"
                      jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: job, image: tool, command: [backup]}]}}}}
                    """;

    private final List<String> warnings = new ArrayList<>();

    @Test
    void otherObjectsPassThroughAndDoingItTwiceChangesNothing() {
        String once = inject(CHART);
        assertThat(once).startsWith(CONFIG_MAP);
        assertThat(inject(once)).isEqualTo(once);
        assertThat(warnings).isEmpty();
    }

    @Test
    void theProgramRunsBehindTheGateAndTheServiceSelectsTheHolder() {
        String injected = inject(CHART);
        JsonNode pod = object(injected, "Deployment").at("/spec/template/spec");
        assertThat(texts(pod.at("/containers/0/command"))).startsWith("/.highlander/bin/highlander-gate")
                .endsWith("serve");
        assertThat(texts(pod.at("/containers/0/args"))).containsExactly("on", "010");
        assertThat(texts(pod.at("/containers/0/livenessProbe/exec/command"))).endsWith("liveness", "20", "1", "tcp", "",
                "6379");
        assertThat(texts(pod.at("/containers/0/readinessProbe/exec/command"))).endsWith("http", "", "8080", "/ready");
        assertThat(pod.at("/containers/0/volumeMounts").findValuesAsText("name"))
                .doesNotContain("highlander-credentials");
        assertThat(pod.at("/volumes/0/configMap/defaultMode").asInt()).isEqualTo(420);
        assertThat(object(injected, "Service").at("/spec/selector/highlander.plexobject.io~1role").asText())
                .isEqualTo("holder");
        assertThat(texts(object(injected, "Role").at("/rules/0/resourceNames"))).containsExactly("guard.deployment.db");
    }

    @Test
    void aJobThatSucceedsOnceIsNotRepeatedButOneWithSeveralCompletionsIs() {
        assertThat(inject(CHART)).contains("GUARD_JOB");
        assertThat(inject(CHART.replace("jobTemplate: {spec: {", "jobTemplate: {spec: {completions: 3, ")))
                .doesNotContain("GUARD_JOB");
    }

    @Test
    void anApiServerAcceptsTheResult() {
        try (TestCluster cluster = TestCluster.start()) {
            assertThat(cluster.client().load(new ByteArrayInputStream(inject(CHART).getBytes(StandardCharsets.UTF_8)))
                    .inNamespace("default").create()).hasSize(12);
        }
    }

    @Test
    void aServiceIsLeftAloneWithoutStandbysAndAMissingOneIsPointedOut() {
        assertThat(inject(CHART.replace("replicas: 2", "replicas: 1")))
                .contains("spec: {selector: {app: db}, ports: [{port: 6379}]}");
        inject(CHART.replace("selector: {app: db}", "selector: {app: other}"));
        assertThat(warnings).singleElement().asString().contains("Deployment db",
                "highlander.plexobject.io/role=holder");
    }

    @Test
    void whatCannotBeGuardedIsRejectedWithFieldAndRemedy() {
        assertThatThrownBy(() -> inject(CHART.replace("command: [serve]", "workingDir: /").replace("volumes:",
                "hostPID: true\n      volumes:")))
                .isInstanceOf(UserError.class)
                .hasMessageContaining("Deployment db: spec.template.spec.hostPID: found `true`")
                .hasMessageContaining("spec.template.spec.containers[0].command").hasMessageContaining("--entrypoint");
        assertThatThrownBy(() -> inject(CONFIG_MAP)).hasMessageContaining("has no Deployment, StatefulSet or CronJob");
    }

    private String inject(String text) {
        return Manifest.read("chart.yaml", text).injected(new Injector(
                new Injector.Options(Duration.ofSeconds(15), "highlander:1", Set.of(), Optional.empty(), List.of()),
                warnings::add));
    }

    private static JsonNode object(String text, String kind) {
        return Manifest.read("result", text).documents().stream().flatMap(document -> document.content().stream())
                .filter(object -> object.path("kind").asText().equals(kind)).findFirst().orElseThrow();
    }

    private static List<String> texts(JsonNode list) {
        return list.valueStream().map(JsonNode::asText).toList();
    }
}
