package dev.highlander.app.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.highlander.app.Main;
import dev.highlander.app.cli.Closing;
import dev.highlander.app.cli.Configuration;
import dev.highlander.app.cli.UserError;
import dev.highlander.app.cli.Version;
import dev.highlander.app.connect.stores.OwnershipStore;
import dev.highlander.app.connect.stores.OwnershipStores;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.resources.config.LoadedConfig;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.resources.custom.WorkloadProcess;
import dev.highlander.resources.custom.WorkloadResource;
import dev.highlander.testkit.ManualTime;
import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Complete controllers with their config files, against a real API server. */
@Timeout(180)
@Tag("integration")
class ConfiguredControllersTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String ONE = "workloads: {processes: [{name: p, image: busybox}]}\n";

    private final Closing closing = new Closing();
    private final TestCluster cluster = closing.add("cluster", TestCluster.start());
    private final SystemTime time = closing.add("time", new SystemTime("test-time"));
    private final KubernetesClient client = cluster.client();
    @TempDir
    Path folder;

    @AfterEach
    void stop() {
        closing.close();
    }

    @Test
    void aStandbyWithoutWorkloadsSaysSoAndRemovesNothingUntilItsFileDoes() throws Exception {
        Definitions.install(client, CustomResources.GROUP);
        RunningController first = start("a", ONE);
        await().atMost(TIMEOUT).until(() -> pods().size() == 1);
        List<String> running = pods();
        RunningController standby = start("b", "");
        for (RunningController each : List.of(first, standby)) {
            await().atMost(TIMEOUT).untilAsserted(() -> assertThat(get(each, "status"))
                    .contains("\"controllerState\":\"Degraded\"", "b has no `workloads`"));
            assertThat(get(each, "metrics")).contains("k8_highlander_config_mismatch 1.0");
        }
        await().atMost(TIMEOUT).until(() -> events("ConfigurationMismatch").size() == 2);

        first.close();
        await().atMost(TIMEOUT).untilAsserted(() -> {
            assertThat(get(standby, "status")).contains("\"isLeader\":true", "\"configMismatch\":\"\"");
            assertThat(events("NotConfigured")).isNotEmpty();
        });
        assertThat(pods()).isEqualTo(running);

        Files.writeString(folder.resolve("b.yaml"), "workloads: {}");
        await().atMost(TIMEOUT).until(() -> pods().isEmpty());
    }

    @Test
    void pausesAreShownAndOneThatOutlivesItsWorkloadCanBeRemoved() throws Exception {
        Definitions.install(client, CustomResources.GROUP);
        RunningController controller = start("a", ONE);
        await().atMost(TIMEOUT).until(() -> pods().size() == 1);
        assertThat(run(controller, "pause", "--all", "--reason", "etcd & disks")).contains("tenant default is paused");
        assertThat(run(controller, "pause", "p")).contains("process default/p is paused");
        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(run(controller, "status"))
                .contains("the whole tenant, since", ": etcd & disks", "process default/p, since", "1 paused"));
        String gauge = "k8_highlander_workload_paused{name=\"p\",namespace=\"default\",type=\"process\"} 1.0";
        assertThat(get(controller, "metrics")).contains("k8_highlander_tenant_paused 1.0", gauge);
        assertThat(run(controller, "unpause", "--all")).contains("still paused by name: process default/p");

        Files.writeString(folder.resolve("a.yaml"), "workloads: {}");
        await().atMost(TIMEOUT).until(() -> run(controller, "status").contains("default/p (no longer exists)"));
        assertThat(get(controller, "metrics")).contains("k8_highlander_tenant_paused 0.0", gauge);
        assertThat(run(controller, "unpause", "p")).contains("is unpaused");
        await().atMost(TIMEOUT).until(() -> !run(controller, "status").contains("paused"));
    }

    @Test
    void anUnpauseClearsOnlyTheWorkloadsOwnLease() throws Exception {
        Definitions.install(client, CustomResources.GROUP);
        RunningController controller = start("a", ONE);
        await().atMost(TIMEOUT).until(() -> pods().size() == 1);
        String paused = LeaseRecord.Field.PAUSED.annotation();
        for (String name : List.of("guard.process.p", "guard.process.p.0")) {
            client.resource(new LeaseBuilder().withNewMetadata().withNamespace("default").withName(name)
                    .addToLabels(LeaseRecord.LABEL, "true").addToAnnotations(paused, "true").endMetadata().build())
                    .create();
        }
        assertThat(run(controller, "unpause", "p")).contains("is unpaused");
        assertThat(client.leases().inNamespace("default").list().getItems())
                .filteredOn(lease -> lease.getMetadata().getAnnotations().containsKey(paused))
                .extracting(lease -> lease.getMetadata().getName()).containsExactly("guard.process.p.0");
    }

    @Test
    void aFollowerKnowsTheLeaderAndDoesNotSucceedIt() throws Exception {
        Definitions.install(client, CustomResources.GROUP);
        RunningController follower = start("a", "remainsFollower: true\n" + ONE);
        RunningController leader = start("b", ONE);
        await().atMost(TIMEOUT).until(() -> get(follower, "status").contains("\"currentLeader\":\"b\""));
        leader.close();
        await().atMost(TIMEOUT).until(() -> follower.trouble().equals(Optional.of("no controller leads")));
        assertThat(get(follower, "status")).contains("\"isLeader\":false");
    }

    @Test
    void onlyAResourceThatNobodyServesGetsAnEventAndOnlyOne() throws Exception {
        Definitions.install(client, CustomResources.GROUP);
        start("a", "allNamespaces: true");
        create("everywhere", "{}");
        create("lost", "{highlander.plexobject.io/tenant: gone}");
        Supplier<List<WorkloadResource>> all = () -> List
                .copyOf(client.resources(WorkloadProcess.class).inAnyNamespace().list().getItems());
        await().atMost(TIMEOUT).until(() -> all.get().getFirst().getStatus().observedGeneration() > 0);

        ManualTime manual = new ManualTime();
        for (String tenant : List.of("red", "blue")) {
            UnservedResources unserved = new UnservedResources(client, tenant, tenant, all, manual, manual.clock());
            unserved.run();
            manual.advance(UnservedResources.TIMEOUT);
            unserved.run();
            unserved.run();
        }
        assertThat(events(UnservedResources.REASON)).singleElement().satisfies(event -> {
            assertThat(event.getInvolvedObject().getName()).isEqualTo("lost");
            assertThat(event.getType()).isEqualTo("Warning");
            assertThat(event.getMessage()).contains("start a controller with --tenant gone");
        });
        assertThat(all.get().getLast().getStatus().lastError()).contains("--tenant gone");
    }

    @ParameterizedTest
    @CsvSource({"99.0.0, NEWER", "100.0.0-rc.1, NEWER", "0.7.10, CURRENT", "'', CURRENT"})
    void onlyTheCrdOfANewerReleaseIsKept(String release, Definitions.State afterwards) throws Exception {
        GenericKubernetesResource other = CustomResources.definitions(CustomResources.GROUP).getFirst();
        other.getMetadata().setAnnotations(Map.of(CustomResources.RELEASE_ANNOTATION, release));
        other.<List<String>>get("spec", "names", "shortNames").add("other");
        client.resource(other).create();
        Definitions.install(client, CustomResources.GROUP);

        GenericKubernetesResource own = CustomResources.definitions(CustomResources.GROUP).getFirst();
        assertThat(Definitions.state(client, own)).isEqualTo(afterwards);
        assertThat(Version.text())
                .startsWith(own.getMetadata().getAnnotations().get(CustomResources.RELEASE_ANNOTATION));
    }

    @Test
    void anAccountWithoutRightsOnCrdsNeedsThemInstalledAndNothingMore() throws Exception {
        KubernetesClient account = cluster.client("jane", "system:authenticated");
        assertThatThrownBy(() -> Definitions.install(account, CustomResources.GROUP)).isInstanceOf(UserError.class)
                .hasMessageContainingAll("jane cannot get customresourcedefinitions cluster-wide", "ClusterRole",
                        "kubectl apply")
                .hasMessageNotContaining("\n");
        Definitions.install(client, CustomResources.GROUP);
        Definitions.install(account, CustomResources.GROUP);
    }

    private RunningController start(String id, String text) throws IOException {
        Path file = Files.writeString(folder.resolve(id + ".yaml"), text);
        Supplier<LoadedConfig> load = () -> Configuration.load(file,
                Map.of("--id", id, "--port", "0", "--storage-type", "lease"));
        LoadedConfig loaded = load.get();
        InstantSource clock = InstantSource.system();
        OwnershipStore store = closing.add("store", OwnershipStores.open(loaded.config(), () -> client, time, clock));
        RunningController controller = closing.add("controller", RunningController.start(
                new RunningController.Place(client, false, store, Optional::empty), loaded.config(), time, clock,
                _ -> {}, _ -> {}));
        controller.follow(loaded, load, time, clock, _ -> {});
        return controller;
    }

    private void create(String name, String labels) {
        client.resource("""
                apiVersion: highlander.plexobject.io/v1
                kind: WorkloadProcess
                metadata: {name: %s, namespace: kube-public, labels: %s}
                spec: {image: busybox}
                """.formatted(name, labels)).create();
    }

    private List<String> pods() {
        return client.pods().inNamespace("default").list().getItems().stream()
                .filter(pod -> !pod.isMarkedForDeletion()).map(pod -> pod.getMetadata().getUid()).toList();
    }

    private List<Event> events(String reason) {
        return client.v1().events().inAnyNamespace().list().getItems().stream()
                .filter(event -> reason.equals(event.getReason())).toList();
    }

    private static String get(RunningController controller, String path) throws IOException {
        try (InputStream body = URI.create(controller.consoleUrl() + path).toURL().openStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static String run(RunningController controller, String... command) {
        StringWriter output = new StringWriter();
        int _ = Main.commandLine().setOut(new PrintWriter(output, true)).setErr(new PrintWriter(output, true))
                .execute(Stream.concat(Stream.of(command), Stream.of("--url", String.valueOf(controller.consoleUrl())))
                        .toArray(String[]::new));
        return output.toString();
    }
}
