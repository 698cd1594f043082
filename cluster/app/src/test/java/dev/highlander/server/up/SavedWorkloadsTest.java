package dev.highlander.server.up;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.app.cli.ConfigOptions;
import dev.highlander.app.cli.data.AcceptedConfig;
import dev.highlander.app.cli.data.PrivateFiles;
import dev.highlander.app.controller.Definitions;
import dev.highlander.app.controller.config.WorkloadSet;
import dev.highlander.controlplane.apiserver.ApiServer;
import dev.highlander.controlplane.apiserver.http.Exchange;
import dev.highlander.controlplane.apiserver.http.Handler;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.options.ApiServerOptions;
import dev.highlander.controlplane.client.LocalClients;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.controlplane.store.memory.MemoryStore;
import dev.highlander.host.HostProgram;
import dev.highlander.resources.config.LoadedConfig;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.resources.internal.config.WorkloadFile;
import dev.highlander.server.saved.JoinCheck;
import dev.highlander.server.saved.SavedZone;
import dev.highlander.server.saved.ServerReports;
import dev.highlander.server.saved.SharedWorkloads;
import dev.highlander.server.servers.ClockOffsets;
import dev.highlander.server.servers.ServerMaintenance;
import dev.highlander.testkit.ManualTime;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Servers with files of their own on one API server. {@code scripts/three-servers --deployments} runs real ones. */
class SavedWorkloadsTest {

    private static final String SECRET = "/api/v1/namespaces/kube-system/secrets/highlander-workloads-default";
    private static final ZoneId TOKYO = ZoneId.of("Asia/Tokyo");
    @TempDir
    Path folder;

    @AutoClose
    private final Store store = MemoryStore.open(StoreOptions.defaults());
    @AutoClose
    private final ApiServer api = ApiServer.over(store, ApiServerOptions.defaults(new ManualTime()));
    @AutoClose
    private final KubernetesClient client = EmbeddedCluster
            .client(new LocalClients(this::handle, new KubernetesSerialization()), "test");
    private final ManualTime time = new ManualTime();
    /** What happens once, before the next request with this method and path. */
    private final Map<String, Handler> beforeNext = new ConcurrentHashMap<>();

    @Test
    void aServerThatMissedADeploymentLeadsWithTheSavedWorkloads() throws IOException {
        SharedWorkloads one = twoServersWith("old");
        assertThat(deploy(one, "one", "shop.yaml", "new")).isEmpty();
        one.endTerm();

        SharedWorkloads two = start("two");
        assertThat(two.beginTerm()).isTrue();
        assertThat(names(two)).containsExactly("new");
        assertThat(two.current().prune()).isTrue();
        assertThat(deploy(two, "two", "blog.yaml", "blog")).as("another app's file").isEmpty();
        assertThat(deploy(two, "two", "shop.yaml", "mine")).contains("reload --force shop.yaml");
        assertThat(names(two)).containsExactly("new", "blog");
        assertThat(two.deploy(Set.of("shop.yaml"), true, false)).isEmpty();
        assertThat(names(two)).containsExactly("blog", "mine");
    }

    @Test
    void aHostProgramThatNamesNoServerKeepsASecondOutAndIsRejectedAmongSeveral() throws Exception {
        write("one", "shop.yaml", "app");
        Files.writeString(folder.resolve("one/up.d/shop.yaml"),
                "workloads: {processes: [{name: backup, command: [a]}, {name: off, image: app, replicas: 0}]}");
        Definitions.install(client, CustomResources.GROUP);
        addServer("one");
        SharedWorkloads one = start("one");
        assertThat(one.beginTerm()).as("a refused workload is saved and read like any other").isTrue();
        assertThat(one.current().severalServers()).isFalse();
        one.check(load("one"));

        JoinCheck join = new JoinCheck(client, true, time.clock());
        join.check("one");
        assertThatThrownBy(() -> join.check("two")).hasMessageContainingAll("default/backup", "`server: one`");
        new JoinCheck(client, true, () -> time.clock().instant().plusSeconds(60)).check("two");

        addServer("two");
        assertThat(one.beginTerm()).isTrue();
        assertThat(one.current().severalServers()).isTrue();
        assertThatThrownBy(() -> one.check(load("one"))).hasMessageContainingAll("backup", "must say where it runs");
    }

    @Test
    void schedulesKeepTheSavedTimeZoneWhicheverServerSavesOrLeads() throws IOException {
        write("one", "shop.yaml", "old");
        write("two", "shop.yaml", "old");
        SharedWorkloads one = start("one", TOKYO);
        assertThat(one.beginTerm()).isTrue();
        one.endTerm();

        SharedWorkloads two = start("two");
        assertThat(two.beginTerm()).isTrue();
        assertThat(deploy(two, "two", "shop.yaml", "new")).isEmpty();

        assertThat(two.current().zone()).contains(TOKYO);
        assertThat(two.warnings()).isEmpty();
        assertThat(SavedZone.of(store.view(), "default")).contains(TOKYO);
    }

    @Test
    void theLeaderAddsItsTimeZoneToTheWorkloadsThatAnOlderServerHasSavedAndChangesNothingElse() throws IOException {
        twoServersWith("old").endTerm();
        ObjectNode old = savedJson();
        old.remove("timeZone");
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(bytes)) {
            out.write(Json.bytes(old));
        }
        savedSecret().edit(secret -> secret.edit()
                .addToData("workloads.json.gz", Base64.getEncoder().encodeToString(bytes.toByteArray())).build());

        assertThat(start("one").current().zone()).as("a standby adds none").isEmpty();
        SharedWorkloads two = start("two", TOKYO);
        assertThat(two.beginTerm()).isTrue();

        assertThat(two.current().zone()).contains(TOKYO);
        assertThat(savedJson()).isEqualTo(old.put("timeZone", "Asia/Tokyo"));
    }

    @Test
    void anEditOnAStandbyIsInForceOnceTheLeaderHasIt() throws IOException {
        SharedWorkloads one = twoServersWith("old");
        SharedWorkloads two = start("two");
        assertThat(deploy(two, "two", "shop.yaml", "new")).contains("no leader has applied");
        assertThat(one.beginTerm()).isTrue();
        assertThat(names(one)).containsExactly("new");
        assertThat(two.deploy(Set.of(), false, false)).isEmpty();
    }

    @Test
    void savedWorkloadsAreReadAsTheirFileWas() throws IOException {
        write("one", "shop.yaml", "a, namespace: shop, env: {MODE: 0644, FLAG: yes, NONE: 'null'}, maxRestarts: 010");
        assertThat(start("one").beginTerm()).isTrue();
        write("two", "shop.yaml", "other");
        WorkloadSet joined = start("two").current();
        assertThat(joined.workloads()).isEqualTo(load("one").config().workloads());
        assertThat(joined.savedAt().values()).containsExactly(time.clock().instant());
        assertThat(client.namespaces().withName("shop").get()).isNotNull();
    }

    @Test
    void aMergedSetWithOneNameTwiceIsNotSaved() throws IOException {
        SharedWorkloads one = twoServersWith("old");
        assertThat(deploy(one, "one", "shop.yaml", "worker")).isEmpty();
        assertThat(deploy(start("two"), "two", "blog.yaml", "worker")).contains("cannot save", "blog.yaml:1",
                "shop.yaml:1");
    }

    @Test
    void aCorrectedFileIsSavedAfterARefusal() throws IOException {
        SharedWorkloads one = twoServersWith("old");
        assertThat(deploy(one, "one", "shop.yaml", "worker")).isEmpty();
        SharedWorkloads two = start("two");
        assertThat(two.beginTerm()).isTrue();
        assertThat(deploy(two, "two", "blog.yaml", "worker")).contains("cannot save");
        assertThat(deploy(two, "two", "blog.yaml", "blog")).isEmpty();
        assertThat(names(two)).containsExactly("worker", "blog");
    }

    @Test
    void aServerDoesNotLeadWhileItCannotReadTheSavedWorkloads() throws IOException {
        SharedWorkloads one = twoServersWith("old");
        SharedWorkloads two = start("two");
        assertThat(deploy(one, "one", "shop.yaml", "new")).isEmpty();

        failNext("GET");
        assertThat(two.beginTerm()).isFalse();

        assertThat(two.beginTerm()).isTrue();
        assertThat(names(two)).containsExactly("new");
    }

    @Test
    void theWorkloadsInForceAreUnknownUntilTheStoreHasAnswered() throws IOException {
        write("one", "shop.yaml", "old");
        failNext("GET");

        SharedWorkloads one = start("one");
        assertThat(one.isKnown()).isFalse();

        assertThat(one.beginTerm()).isTrue();
        assertThat(one.isKnown()).isTrue();
    }

    /** The nodes are listed between the read of the set and its save. */
    @ParameterizedTest
    @ValueSource(strings = {"GET /api/v1/nodes", "PUT " + SECRET})
    void twoSimultaneousSavesAreBothKept(String request) throws IOException {
        SharedWorkloads one = twoServersWith("old");
        SharedWorkloads two = start("two");
        beforeNext.put(request, _ -> deploy(two, "two", "blog.yaml", "blog"));

        assertThat(deploy(one, "one", "shop.yaml", "new")).isEmpty();

        assertThat(names(one)).containsExactlyInAnyOrder("new", "blog");
    }

    @Test
    void anEditWhoseSaveHasFailedIsSavedAfterARestart() throws IOException {
        SharedWorkloads one = twoServersWith("old");
        failNext("PUT");

        assertThatThrownBy(() -> deploy(one, "one", "shop.yaml", "new")).isInstanceOf(KubernetesClientException.class);

        assertThat(names(one)).containsExactly("old");
        assertThat(names(start("one"))).containsExactly("new");
    }

    @Test
    void anotherServersSaveReachesTheLeadersController() throws IOException {
        SharedWorkloads one = twoServersWith("old");
        List<WorkloadSet> applied = new CopyOnWriteArrayList<>();
        one.connect(applied::add, () -> {});
        try {
            deploy(start("two"), "two", "shop.yaml", "new");
            await().atMost(Duration.ofMinutes(1)).pollInSameThread().until(() -> {
                time.advance(Duration.ofSeconds(1));
                return !applied.isEmpty();
            });
        } finally {
            one.disconnect();
        }

        // This also waits for the tick, which still writes to the temporary folder.
        assertThat(one.deploy(Set.of(), false, false)).isPresent();
        assertThat(applied.getFirst().workloads()).isEqualTo(load("two").config().workloads());
    }

    @Test
    void aLeaderStepsDownWhenTheSavedWorkloadsBecomeUnreadable() throws IOException {
        SharedWorkloads one = twoServersWith("old");
        AtomicBoolean steppedDown = new AtomicBoolean();
        one.connect(_ -> {}, () -> steppedDown.set(true));
        try {
            client.secrets().inNamespace("kube-system").withName("highlander-workloads-default")
                    .edit(secret -> secret.edit().addToData("workloads.json.gz", "AAAA").build());
            assertThat(one.deploy(Set.of(), false, false)).isPresent();
        } finally {
            one.disconnect();
        }

        assertThat(steppedDown).isTrue();
    }

    @Test
    void aServerDoesNotLeadWithAnUnreadableSetUntilItIsReplaced() throws IOException {
        SharedWorkloads one = twoServersWith("old");
        client.secrets().inNamespace("kube-system").withName("highlander-workloads-default")
                .edit(secret -> secret.edit().addToData("workloads.json.gz", "AAAA").build());
        assertThat(one.beginTerm()).isFalse();
        assertThat(one.whyNotLead()).get().asString().contains("reload --force up.yaml");
        assertThat(one.deploy(Set.of(WorkloadFile.MAIN), true, false)).isEmpty();
        assertThat(names(start("two"))).containsExactly("old");
    }

    @Test
    void aNewFieldIsNotSavedUntilEveryServerCanReadIt() throws IOException {
        SharedWorkloads one = twoServersWith("old");
        setVersion("two", "0.10.0");
        assertThat(deploy(one, "one", "shop.yaml", "old, nodeLossPolicy: replace")).isEmpty();
        assertThat(deploy(one, "one", "shop.yaml",
                "old, copies: 2, maxUnavailable: 2, restartDelay: 1s, stdin: false, stopAsGroup: false"))
                .contains("maxUnavailable", "restartDelay", "stdin", "stopAsGroup", "version 0.11.0");
        assertThat(deploy(one, "one", "shop.yaml", "old}], services: [{image: app, name: web, nodeLossPolicy: wait"))
                .contains("`nodeLossPolicy` needs version 0.11.0", "upgrade or remove two");
        assertThat(one.deploy(Set.of("shop.yaml"), true, true)).as("with --force").isPresent();
        assertThat(names(one)).containsExactly("old");

        setVersion("two", "0.11.0-SNAPSHOT");
        assertThat(one.deploy(Set.of("shop.yaml"), false, true)).isEmpty();
        assertThat(names(one)).contains("web");
    }

    @Test
    void copiesAreSavedOnceAndReadAsTheirFileWas() throws IOException {
        SharedWorkloads one = twoServersWith("old");
        assertThat(deploy(one, "one", "shop.yaml", "worker, copies: 3")).isEmpty();
        assertThat(deploy(one, "one", "shop.yaml", "worker, copies: 2")).isEmpty();
        assertThat(start("two").current().workloads()).hasSize(2).isEqualTo(load("one").config().workloads());
    }

    @Test
    void aStartFromTheFallbackCopySavesNothing() throws IOException {
        write("one", "shop.yaml", "old");
        new AcceptedConfig(folder.resolve("one")).save(load("one"));
        write("one", "shop.yaml", "new");
        assertThat(start("one").beginTerm()).isTrue();
        write("one", "shop.yaml", "NOT_A_NAME");
        assertThat(load("one").config().workloads()).extracting(workload -> workload.key().name())
                .containsExactly("old");
        assertThat(names(start("one"))).containsExactly("new");
    }

    @Test
    void aFileThatLooksCutOffRemovesNoWorkload() throws IOException {
        Path file = Files.createDirectories(folder.resolve("one")).resolve("up.yaml");
        String worker = "workloads:\n  processes: [{image: app, name: worker}]\n  cronJobs:";
        Files.writeString(file, worker + " [{image: app, name: job, schedule: '@manual'}]\n");
        assertThat(start("one").beginTerm()).isTrue();

        Files.writeString(file, worker);
        SharedWorkloads restarted = start("one");

        assertThat(names(restarted)).containsExactly("worker", "job");
        assertThat(restarted.deploy(Set.of(), false, false).orElseThrow()).contains("cut off");
    }

    @Test
    void aServerWithoutFilesNeitherSavesNorDeploys() throws IOException {
        twoServersWith("old").endTerm();
        Files.delete(folder.resolve("one/up.d/shop.yaml"));
        SharedWorkloads bare = startWithoutFiles("one");

        assertThat(bare.beginTerm()).isTrue();
        assertThatThrownBy(() -> bare.deploy(Set.of("shop.yaml"), true, false))
                .hasMessageContaining("started without --config");
        assertThat(names(start("two"))).containsExactly("old");
    }

    @ParameterizedTest
    @ValueSource(strings = {"without --config", "from the fallback copy"})
    void outdatedFilesDoNotWinWhileTheOnlyCurrentServerRunsWithoutItsOwn(String how) throws IOException {
        SharedWorkloads one = twoServersWith("old");
        new AcceptedConfig(folder.resolve("one")).save(load("one"));
        assertThat(deploy(one, "one", "shop.yaml", "new")).isEmpty();

        if (how.equals("without --config")) {
            startWithoutFiles("one");
        } else {
            write("one", "shop.yaml", "NOT_A_NAME");
            start("one");
        }

        assertThat(names(start("two"))).containsExactly("new");
    }

    @Test
    void aServerThatNeverHadFilesKeepsNoWorkloadFromBeingRemoved() throws IOException {
        write("three", "shop.yaml", "unused");
        client.resource(node("three")).create();
        startWithoutFiles("three");

        assertThat(twoServersWith("old").current().prune()).isTrue();
    }

    @Test
    void whileNothingIsSavedAStandbyFollowsItsOwnFiles() throws IOException {
        write("one", "shop.yaml", "old");
        SharedWorkloads one = start("one");

        assertThat(deploy(one, "one", "shop.yaml", "new")).contains("no server with the same files leads");

        assertThat(names(one)).containsExactly("new");
        assertThat(one.savedFiles()).isEmpty();
    }

    @Test
    void removingTheOnlyCurrentServerWarnsThatOutdatedFilesWinAtAStart() throws IOException {
        assertThat(deploy(twoServersWith("old"), "one", "shop.yaml", "new")).isEmpty();
        SharedWorkloads two = start("two");
        assertThat(new ServerMaintenance(client, "two", new ClockOffsets(time, time.clock()), _ -> false).remove("one",
                true))
                .contains("outdated files win");
        assertThat(two.beginTerm()).isTrue();
        assertThat(names(two)).containsExactly("new");
        assertThat(names(start("two"))).containsExactly("old");
    }

    private Resource<Secret> savedSecret() {
        return client.secrets().inNamespace("kube-system").withName("highlander-workloads-default");
    }

    private ObjectNode savedJson() throws IOException {
        byte[] stored = Base64.getDecoder().decode(savedSecret().get().getData().get("workloads.json.gz"));
        try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(stored))) {
            return Json.readObject(in.readAllBytes());
        }
    }

    private void addServer(String name) {
        client.resource(node(name).edit().editMetadata().addToLabels(HostProgram.NODE_LABEL, "true")
                .addToLabels(ServerReports.API_PORT_LABEL, "6443").endMetadata().build()).create();
        client.resource(
                new LeaseBuilder().withNewMetadata().withNamespace("kube-node-lease").withName(name).endMetadata()
                        .withNewSpec().withRenewTime(time.clock().instant().atZone(ZoneOffset.UTC)).endSpec().build())
                .create();
    }

    private void setVersion(String server, String version) {
        client.nodes().withName(server).editStatus(node -> node.edit().withNewStatus().withNewNodeInfo()
                .withKubeletVersion("v1.34.0+highlander-" + version).endNodeInfo().endStatus().build());
    }

    private void handle(Exchange request) throws IOException {
        Handler action = beforeNext.remove(request.method() + " " + request.rawPath());
        if (action != null) {
            action.handle(request);
        }
        api.handler().handle(request);
    }

    private void failNext(String method) {
        beforeNext.put(method + " " + SECRET, _ -> {
            throw new IOException("the store is away");
        });
    }

    /** Returns the first, which leads. The second is off. */
    private SharedWorkloads twoServersWith(String worker) throws IOException {
        write("one", "shop.yaml", worker);
        write("two", "shop.yaml", worker);
        SharedWorkloads one = start("one");
        assertThat(one.beginTerm()).isTrue();
        start("two").disconnect();
        return one;
    }

    private SharedWorkloads start(String server) {
        return start(server, ZoneOffset.UTC);
    }

    private SharedWorkloads start(String server, ZoneId zone) {
        if (client.nodes().withName(server).get() == null) {
            client.resource(node(server)).create();
        }
        return new SharedWorkloads(client,
                new SharedWorkloads.Server(server, folder.resolve(server), true, zone), load(server), time,
                time.clock());
    }

    private SharedWorkloads startWithoutFiles(String server) {
        return new SharedWorkloads(client,
                new SharedWorkloads.Server(server, folder.resolve(server), false, ZoneOffset.UTC), load(server), time,
                time.clock());
    }

    private String deploy(SharedWorkloads supply, String server, String file, String worker) throws IOException {
        write(server, file, worker);
        supply.accept(load(server));
        return supply.deploy(Set.of(file), false, false).orElse("");
    }

    private void write(String server, String file, String worker) throws IOException {
        Path included = Files.createDirectories(folder.resolve(server).resolve("up.d"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        Files.writeString(included.resolveSibling("up.yaml"), "include: up.d");
        PrivateFiles.replace(included.resolve(file),
                ("workloads: {processes: [{image: app, name: " + worker + "}]}").getBytes(StandardCharsets.UTF_8));
    }

    private LoadedConfig load(String server) {
        return new AcceptedConfig(folder.resolve(server)).loadOrFallBack(folder.resolve(server).resolve("up.yaml"),
                new ConfigOptions(), Map.of());
    }

    private static Node node(String name) {
        return new NodeBuilder().withNewMetadata().withName(name).endMetadata().build();
    }

    private static List<String> names(SharedWorkloads supply) {
        return supply.current().workloads().stream().map(workload -> workload.key().name()).toList();
    }
}
