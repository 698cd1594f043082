package dev.highlander.app.doctor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.app.Main;
import dev.highlander.app.connect.stores.OwnershipStores;
import dev.highlander.app.controller.Definitions;
import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.HolderId;
import dev.highlander.resources.config.ConfigReader;
import dev.highlander.resources.config.ConfigSources;
import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.resources.config.InvalidConfigException;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.testkit.TestCluster;
import dev.highlander.testsupport.ChildProcesses;
import dev.highlander.testsupport.Ports;
import dev.highlander.testsupport.Tools;
import dev.highlander.testsupport.server.PostgresServer;
import dev.highlander.testsupport.server.RedisServer;
import dev.highlander.workloads.base.api.KubernetesFence;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command against a real API server and, where it is installed, a real Redis. */
@Tag("long")
class DoctorTest {
    @TempDir
    @SuppressWarnings("NullAway.Init") // filled by JUnit
    Path folder;

    private final TestCluster cluster = TestCluster.start();
    private final StringWriter out = new StringWriter();

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void aCorrectSetUpPassesAndIsNotModified() throws Exception {
        Definitions.install(cluster.client(), CustomResources.GROUP);
        new KubernetesFence(cluster.client(), "default", "default")
                .raise(OwnershipStores.leaderLease("default"), HolderId.of("a", "1"), new Epoch(3))
                .toCompletableFuture()
                .join();
        List<ConfigMap> before = cluster.client().configMaps().inNamespace("default").list().getItems();

        assertThat(doctor("storageType: lease")).as(out::toString).isZero();

        assertThat(out.toString()).contains("writes below epoch 3 are refused",
                "failures: 0, warnings: 0, not checked: 0");
        assertThat(cluster.client().configMaps().inNamespace("default").list().getItems()).isEqualTo(before);
    }

    @Test
    void aDatabaseThatDoesNotFlushIsNamed() throws Exception {
        try (PostgresServer postgres = PostgresServer.start()) {
            int _ = doctor(
                    "storageType: db\ndatabaseURL: postgres://postgres@127.0.0.1:" + postgres.port() + "/postgres");
        }
        assertThat(out.toString()).contains("fsync", "a lease can be taken, renewed and released");
    }

    @Test
    void namesEachRuleThatAccountLacks() throws Exception {
        KubernetesClient account = cluster.client("system:serviceaccount:default:bare");

        assertThat(new PermissionCheck(account, config("storageType: lease")).run()).contains(Finding.fail(
                "cannot list, watch deployments, statefulsets cluster-wide",
                "bind the account to a ClusterRole with {apiGroups: [\"apps\"], resources: [deployments, statefulsets], verbs: [list, watch]}"))
                .anyMatch(finding -> finding.level() == Finding.Level.WARN
                        && finding.message().contains("guarded workloads"));
        assertThat(new CrdCheck(account).run()).singleElement().satisfies(finding -> {
            assertThat(finding.level()).isEqualTo(Finding.Level.FAIL);
            assertThat(finding.remedy()).contains("kubectl apply --server-side -f deploy/crds");
        });
    }

    @Test
    void certificatesAreJudgedByTheClock() throws Exception {
        HighlanderConfig config = config("cluster: {kubeconfig: '" + cluster.kubeconfig() + "'}");
        String valid = new CertificateCheck(config, InstantSource.system()).run().getLast().message();
        Instant end = Instant.parse(valid.substring(valid.lastIndexOf(' ') + 1));

        assertThat(new CertificateCheck(config, InstantSource.fixed(end.minusSeconds(3600))).run().getLast().level())
                .isEqualTo(Finding.Level.WARN);
        assertThat(new CertificateCheck(config, InstantSource.fixed(end.plusSeconds(1))).run().getLast().message())
                .isEqualTo("the kubeconfig's client certificate expired at " + end);
    }

    @Test
    void aRedisUserWithoutTheClusterKeysFailsUntilTheRemedyIsApplied() throws Exception {
        String program = Tools.require("redis-server").toString();
        int port = Ports.next();
        Path settings = Files.writeString(folder.resolve("redis.conf"), """
                port %s
                bind 127.0.0.1
                save ""
                maxmemory-policy allkeys-lru
                user me on >hidden-word ~highlander-leader-lock:* ~{highlander-leader-lock:* &* +@all
                """.formatted(port));
        Process redis = ChildProcesses.start(new ProcessBuilder(program, settings.toString()).directory(folder.toFile())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD));
        try {
            await().ignoreExceptions().until(() -> ask(port, "PING").equals("+PONG"));
            String config = "redis: {addr: '127.0.0.1:" + port + "', username: me, password: hidden-word}";

            assertThat(doctor(config)).as(out::toString).isOne();
            assertThat(out.toString()).containsPattern("FAIL +store access .*NOPERM")
                    .contains("set `appendonly yes`", "set `maxmemory-policy noeviction`")
                    .doesNotContain("hidden-word");

            String remedy = out.toString().lines().filter(line -> line.contains("-> ACL SETUSER")).findFirst()
                    .orElseThrow();
            assertThat(ask(port, remedy.replace("->", "").replace("<user>", "me").strip())).isEqualTo("+OK");
            assertThat(doctor(config)).as(out::toString).isZero();
        } finally {
            redis.destroyForcibly().waitFor();
        }
    }

    @Test
    void aRedisUserWhoMayNotWaitForTheReplicasIsToldThePermission() throws Exception {
        try (RedisServer redis = RedisServer.start(folder)) {
            // As a primary that has had a replica stores it.
            assertThat(ask(redis.port(), "SET highlander-replicas \"1 earlier\"")).isEqualTo("+OK");
            assertThat(ask(redis.port(), "ACL SETUSER default -wait")).isEqualTo("+OK");

            assertThat(doctor("redis: {addr: '127.0.0.1:" + redis.port() + "'}")).as(out::toString).isZero();
            assertThat(out.toString()).contains("-> ACL SETUSER <user> +wait");
        }
    }

    private static String ask(int port, String command) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.getOutputStream().write((command + "\r\n").getBytes(StandardCharsets.UTF_8));
            return new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))
                    .readLine();
        }
    }

    private int doctor(String config) throws IOException {
        return Main.commandLine().setOut(new PrintWriter(out)).setErr(new PrintWriter(out)).execute("doctor",
                "--config",
                Files.writeString(folder.resolve("c.yaml"), config + "\n").toString(), "--kubeconfig",
                cluster.kubeconfig().toString());
    }

    private static HighlanderConfig config(String text) throws InvalidConfigException {
        return ConfigReader.read("c.yaml", text + "\n", new ConfigSources(Optional.empty(), Map.of(), Map.of(), "host"))
                .config();
    }
}
