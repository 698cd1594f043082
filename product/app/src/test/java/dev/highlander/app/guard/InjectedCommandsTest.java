package dev.highlander.app.guard;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.highlander.app.Main;
import dev.highlander.guard.agent.PodLayout;
import dev.highlander.guard.internal.Drill;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.guard.lease.RemoteLeaseObject;
import dev.highlander.resources.ResourceAmounts;
import dev.highlander.testkit.TestCluster;
import dev.highlander.workloads.base.api.ClientApi;
import dev.highlander.workloads.guard.pod.ImageConfig;
import dev.highlander.workloads.injected.manifest.InjectOptions;
import dev.highlander.workloads.injected.manifest.Injector;
import dev.highlander.workloads.injected.manifest.Manifest;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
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
import org.junit.jupiter.api.Test;

/** The commands that need only a kubeconfig, on an injected Deployment in a cluster without a controller. The test plays the agents. */
class InjectedCommandsTest {
    private static final String LEASE = "guard.deployment.web";
    private static final String HOLDER = "web-a";
    private static final String STANDBY = "web-b";

    private final Instant renewed = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    private final TestCluster cluster = TestCluster
            .start(TestCluster.Options.defaults().withNodeStreams((_, _) -> holdersLog()));
    private final KubernetesClient client = cluster.client();
    private final RemoteLeaseObject lease = new RemoteLeaseObject(new ClientApi(client, Duration.ofMinutes(1)),
            "default", LEASE);
    private final StringBuilder log = new StringBuilder();
    /** When the standby takes the lease in a drill, after the last renewal. The holder's program is gone after 14 s. */
    private volatile Optional<Duration> takeover = Optional.of(Duration.ofSeconds(15));

    private record Result(int code, String output) {}

    @BeforeEach
    void inject() throws IOException {
        Manifest manifest = Manifest.read("web.yaml",
                """
                        ---
                        {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 2, selector: {matchLabels: {app: web}},
                          template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: 'registry.test/web:1'}]}}}}
                        """);
        InjectOptions.Agent agent = new InjectOptions.Agent("highlander:1",
                new ResourceAmounts(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty()), List.of(),
                false);
        new Injector(
                new InjectOptions(agent, Duration.ofSeconds(15), Optional.empty(), Set.of(), Optional.empty(),
                        Optional.empty(), List.of(), Optional.empty(), Optional.empty(), true, true, false),
                (_, _) -> new ImageConfig("sha256:" + "a".repeat(64), List.of("/start"), List.of(), ""), _ -> {})
                .inject(manifest);
        client.load(stream(manifest.text())).inNamespace("default").create();
        startPod(HOLDER);
        startPod(STANDBY);
        hold(HOLDER, 7, renewed);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void aDrillReportsTheTakeoverAndLeavesNothingBehind() throws IOException {
        List<String> before = objects();
        Result drill = run("drill web --yes");
        assertThat(drill.output).contains("Standbys:  web-b", "Takeover:  by web-b", "Gap:       15 s",
                "Margin:    1.0 s", "Overlap:   0.0 s", "PASSED");
        assertThat(drill.code).isZero();
        assertThat(drillRequest()).isEmpty();
        assertThat(objects()).isEqualTo(before);
    }

    @Test
    void aDrillFailsIfNoStandbyTakesOverAndLeavesOnlyItsMark() throws IOException {
        takeover = Optional.empty();
        List<String> before = objects();
        LeaseRecord held = lease.read().orElseThrow();
        Result drill = run("drill web --yes --timeout 300ms");
        assertThat(drill.output).contains("FAILED: no standby took over");
        assertThat(drill.code).isEqualTo(1);
        assertThat(drillRequest()).isEmpty();
        assertThat(lease.read().orElseThrow().fields())
                .isEqualTo(held.with(Field.DRILLED_EPOCH, held.get(Field.EPOCH)).fields());
        LeaseRecord expired = lease.read().orElseThrow().expired(Instant.EPOCH);
        assertThat(expired.reportedCause()).isEqualTo("drill");
        LeaseRecord next = expired.with(Field.HOLDER, "web-b").with(Field.EPOCH, Long.toString(held.epoch() + 1));
        assertThat(next.reportedCause()).isEqualTo("drill");
        assertThat(next.expired(Instant.EPOCH).reportedCause()).as("a later loss").isEqualTo("expired");
        assertThat(objects()).isEqualTo(before);
    }

    @Test
    void aDrillFailsIfTheStandbyStartsBeforeTheHolderHasStopped() throws IOException {
        takeover = Optional.of(Duration.ofSeconds(12));
        Result drill = run("drill web --yes");
        assertThat(drill.output).contains("Overlap:   2.0 s", "FAILED: two copies ran at once");
        assertThat(drill.code).isEqualTo(1);
    }

    @Test
    void aNameMayBeginWithKubectlsKind() throws IOException {
        assertThat(run("describe deployment.apps/web").output).containsPattern("Name: +web");
        assertThat(run("drill sts/web --yes").output).contains("has no guarded pod");
        assertThat(run("drill deploy/web --yes").output).contains("PASSED");
    }

    @Test
    void nothingIsStoppedWithoutAStandbyOrForAnUnknownName() throws IOException {
        client.resource(pod(STANDBY)).withGracePeriod(0).delete();
        LeaseRecord held = lease.read().orElseThrow();
        for (String command : List.of("drill web --yes", "switchover web")) {
            Result result = run(command);
            assertThat(result.output).contains("no standby waits to take over from web-a");
            assertThat(result.code).isEqualTo(1);
        }
        for (String command : List.of("drill wbe --yes", "switchover wbe", "describe wbe")) {
            assertThat(run(command).code).as(command).isEqualTo(2);
        }
        assertThat(lease.read()).contains(held);
        assertThat(pod(HOLDER).isMarkedForDeletion()).isFalse();
    }

    @Test
    void describeShowsHolderAndStandby() throws IOException {
        assertThat(run("describe web").output).containsPattern("web-a .* holder").containsPattern("web-b .* standby");
        JsonNode detail = new JsonMapper().readTree(run("describe default/web -o json").output);
        assertThat(detail.at("/details/epoch").asLong()).isEqualTo(7);
        assertThat(detail.at("/details/injected/kind").asText()).isEqualTo("Deployment");
    }

    @Test
    void switchoverNamesTheSuccessorAndDeletesTheHoldersPod() throws IOException {
        Result switchover = run("switchover web --to web-b");
        assertThat(switchover.output).contains("web-a stops its program and hands over to web-b");
        assertThat(switchover.code).isZero();
        assertThat(lease.read().orElseThrow().get(Field.SWITCHOVER)).isEqualTo(STANDBY);
        assertThat(pod(HOLDER).isMarkedForDeletion()).isTrue();
        assertThat(pod(STANDBY).isMarkedForDeletion()).isFalse();
    }

    @Test
    void aPauseIsWrittenOnTheLeaseAndRefusesADrill() throws IOException {
        LeaseRecord held = lease.read().orElseThrow();
        assertThat(run("pause web").output).contains("service default/web is paused on its Lease");
        assertThat(lease.read().orElseThrow().fields()).isEqualTo(held.with(Field.PAUSED, "true").fields());
        assertThat(run("pause web").output).contains("was paused already");

        Result drill = run("drill web --yes");
        assertThat(drill.output).contains("web is paused", "`highlander unpause web`");
        assertThat(drill.code).isEqualTo(1);
        assertThat(log).isEmpty();

        assertThat(run("unpause web").output).contains("is unpaused");
        assertThat(lease.read().orElseThrow().fields()).isEqualTo(held.fields());
        for (String command : List.of("pause", "pause wbe", "pause web --all", "pause --all -n default",
                "pause --all")) {
            assertThat(run(command).code).as(command).isEqualTo(2);
        }
    }

    @Test
    void aControllersPauseIsNotEndedWithoutIt() throws IOException {
        assertThat(lease.write(lease.read().orElseThrow().with(Field.PAUSED, "tenant"))).isPresent();
        Result unpause = run("unpause web");
        assertThat(unpause.output).contains("a controller keeps the tenant's pause");
        assertThat(unpause.code).isEqualTo(1);
        assertThat(lease.read().orElseThrow().get(Field.PAUSED)).isEqualTo("tenant");
    }

    private Result run(String command) throws IOException {
        StringWriter output = new StringWriter();
        int code = Main.commandLine().setOut(new PrintWriter(output, true)).setErr(new PrintWriter(output, true))
                .execute(Stream.concat(Stream.of(command.split(" ")),
                        Stream.of("--kubeconfig", cluster.kubeconfig().toString())).toArray(String[]::new));
        return new Result(code, output.toString());
    }

    /** The agents take a step whenever the log is read: they begin a drill that is requested, and then finish it. */
    private synchronized InputStream holdersLog() throws IOException {
        if (log.isEmpty() && drillRequest().equals(Optional.of(claim(HOLDER)))) {
            log.append(renewed + " " + Drill.STARTED + claim(HOLDER) + "\n");
        } else if (!log.isEmpty() && log.indexOf(Drill.STOPPED) < 0) {
            log.append(renewed.plusSeconds(14) + " " + Drill.STOPPED + claim(HOLDER) + "\n");
            if (takeover.isPresent()) {
                hold(STANDBY, 8, renewed.plus(takeover.get()));
            }
        }
        return stream(log.toString());
    }

    private void startPod(String name) {
        PodTemplateSpec template = client.apps().deployments().inNamespace("default").withName("web").require()
                .getSpec().getTemplate();
        // Both have the holder's label, so that a drill changes no pod.
        Pod pod = client.resource(new PodBuilder().withMetadata(template.getMetadata()).editMetadata().withName(name)
                .withNamespace("default").addToLabels(PodLayout.ROLE_LABEL, PodLayout.HOLDER).endMetadata()
                .withSpec(template.getSpec()).editSpec().withNodeName("node-" + name).endSpec().build()).create();
        String running = "[{'name':'%s','image':'i','imageID':'','restartCount':0,'ready':true,'state':{'running':{}}}]";
        client.resource(pod).subresource("status").patch(PatchContext.of(PatchType.JSON_MERGE),
                "{'status':{'phase':'Running','conditions':[{'type':'Ready','status':'True'}],'containerStatuses':%s,'initContainerStatuses':%s}}"
                        .formatted(running.formatted("web"), running.formatted("highlander-guard"))
                        .replace('\'', '"'));
    }

    private void hold(String pod, long epoch, Instant at) throws IOException {
        String time = at.toString().replace("Z", ".000000Z");
        assertThat(lease.write(new LeaseRecord(lease.read().map(LeaseRecord::version).orElse(""),
                Map.of(Field.HOLDER, pod, Field.POD_UID, pod(pod).getMetadata().getUid(), Field.NODE, "node-" + pod,
                        Field.CLAIM, claim(pod), Field.EPOCH, Long.toString(epoch), Field.DURATION_MILLIS, "600000",
                        Field.ACQUIRED, time, Field.RENEWED, time))))
                .isPresent();
    }

    private Optional<String> drillRequest() {
        return Optional.ofNullable(client.leases().inNamespace("default").withName(LEASE).require().getMetadata()
                .getAnnotations().get(Drill.ANNOTATION));
    }

    /** The versions of what a command could change, other than the Lease. */
    private List<String> objects() {
        return Stream
                .of(client.pods(), client.apps().deployments(), client.configMaps(), client.secrets(),
                        client.rbac().roles(), client.batch().v1().jobs())
                .flatMap(kind -> kind.inNamespace("default").list().getItems().stream())
                .map(object -> object.getMetadata().getName() + " " + object.getMetadata().getResourceVersion())
                .toList();
    }

    private Pod pod(String name) {
        return client.pods().inNamespace("default").withName(name).require();
    }

    private static String claim(String pod) {
        return "gate-of-" + pod;
    }

    private static InputStream stream(String text) {
        return new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
    }
}
