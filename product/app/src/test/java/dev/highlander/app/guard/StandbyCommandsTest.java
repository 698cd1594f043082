package dev.highlander.app.guard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.app.Main;
import dev.highlander.guard.internal.pod.StandbyObject;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.guard.lease.RemoteLeaseObject;
import dev.highlander.testkit.TestCluster;
import dev.highlander.workloads.base.api.ClientApi;
import dev.highlander.workloads.base.objects.PodTemplates;
import dev.highlander.workloads.guard.pod.GuardSettings;
import dev.highlander.workloads.guard.pod.GuardShape;
import dev.highlander.workloads.guard.pod.GuardTemplate;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code drill} and {@code describe} with only a kubeconfig, on an injected Deployment whose standby shares the holder's node. No agent runs. */
@Tag("integration")
class StandbyCommandsTest {
    private final TestCluster cluster = TestCluster.start(TestCluster.Options.defaults());
    private final KubernetesClient client = cluster.client();

    private record Result(int code, String output) {}

    @BeforeEach
    void start() throws IOException {
        Pod holder = create("web", "{app: web}");
        Pod _ = create("web-standby", "{app: web, " + StandbyObject.LABEL + ": 'true'}");
        String now = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString().replace("Z", ".000000Z");
        assertThat(new RemoteLeaseObject(new ClientApi(client, Duration.ofMinutes(1)), "default",
                "guard.deployment.web")
                .write(new LeaseRecord("", Map.of(Field.HOLDER, "web-0", Field.POD_UID, holder.getMetadata().getUid(),
                        Field.NODE, "node", Field.CLAIM, "claim", Field.EPOCH, "1", Field.DURATION_MILLIS, "3600000",
                        Field.ACQUIRED, now, Field.RENEWED, now))))
                .isPresent();
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void aDrillFailsOnOneNodeUnlessThatIsAllowed() throws IOException {
        Result refused = run("drill web --yes");
        assertThat(refused.output).contains("FAILED", "same node", "--allow-same-node").doesNotContain("Standbys:");
        assertThat(refused.code).isOne();
        assertThat(run("drill web --yes --allow-same-node").output).contains("Standbys:  web-standby-0",
                "Warning:   every standby is on the same node");
    }

    @Test
    void describeNamesTheContainersAndCountsTheStandbysDeployment() throws IOException {
        assertThat(run("describe web").output)
                .contains("Guarded:     main", "Passive:     metrics", "Unguarded:   mesh",
                        "Warning:     every standby is on the same node", "replicas: 2")
                .containsPattern("web-standby-0 .* standby");
        assertThat(run("describe web-standby").code).isEqualTo(2);
    }

    /** Creates a guarded Deployment, and returns its running pod, to which a webhook has added a container. */
    private Pod create(String name, String labels) {
        Deployment deployment = client.getKubernetesSerialization().unmarshal("""
                apiVersion: apps/v1
                kind: Deployment
                metadata: {name: %1$s, namespace: default, labels: %2$s}
                spec:
                  selector: {matchLabels: %2$s}
                  template:
                    metadata: {labels: %2$s}
                    spec: {containers: [{name: main, image: app, command: [serve]}, {name: metrics, image: app}]}
                """.formatted(name, labels),
                Deployment.class);
        PodTemplateSpec template = deployment.getSpec().getTemplate();
        assertThat(GuardTemplate.applyTo(template, PodTemplates.main(template),
                new GuardSettings("guard.deployment.web", Duration.ofHours(1), false, true, "", "guard",
                        Optional.empty()),
                new GuardShape(1, false, List.of()), Set.of("metrics"), Map.of(), Optional.empty())).isEmpty();
        client.resource(deployment).create();
        Pod pod = client.resource(new PodBuilder().withMetadata(template.getMetadata()).editMetadata()
                .withName(name + "-0").withNamespace("default").endMetadata().withSpec(template.getSpec()).editSpec()
                .withNodeName("node").addNewContainer().withName("mesh").withImage("mesh").endContainer().endSpec()
                .build()).create();
        return client.resource(pod).subresource("status").patch(PatchContext.of(PatchType.JSON_MERGE),
                "{\"status\": {\"phase\": \"Running\"}}");
    }

    private Result run(String command) throws IOException {
        StringWriter output = new StringWriter();
        int code = Main.commandLine().setOut(new PrintWriter(output, true)).setErr(new PrintWriter(output, true))
                .execute(Stream.concat(Stream.of(command.split(" ")),
                        Stream.of("--kubeconfig", cluster.kubeconfig().toString())).toArray(String[]::new));
        return new Result(code, output.toString());
    }
}
