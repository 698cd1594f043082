package dev.highlander.app.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.app.Main;
import dev.highlander.app.controller.CrowdedApiServer.Crowd;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.testkit.TestCluster;
import dev.highlander.testsupport.ChildProcesses;
import dev.highlander.testsupport.Ports;
import dev.highlander.testsupport.ProcessResult;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A controller with the chart's heap, beside ten times as many objects of other people as a large cluster has. */
@Tag("long")
@Timeout(900)
class CrowdedClusterTest {
    /** 40 % of the chart's limit of 512 MiB. */
    private static final String HEAP = "-Xmx204m";
    private static final long MAX_LIVE_BYTES = 64 << 20;
    private static final String OURS = "/apis/highlander.plexobject.io/v1/";
    private static final String IN_DEFAULT = "/namespaces/default/";
    private static final String TENANT = "'highlander.plexobject.io/tenant':'other'";
    private static final String POD = "'spec':{'containers':[{'name':'main','image':'app:#','command':['run','#']}]}";

    @Test
    void liveHeapStaysSmall(@TempDir Path folder) throws Exception {
        int port = Ports.next();
        try (TestCluster cluster = TestCluster.start();
                CrowdedApiServer api = new CrowdedApiServer(cluster.client(), crowds())) {
            Stream.of(CustomResources.GROUP, "shard.io").flatMap(group -> CustomResources.definitions(group).stream())
                    .forEach(definition -> cluster.client().resource(definition).create());
            // A namespace's Leases are watched once the tenant has a guard there.
            cluster.client().resource(new DeploymentBuilder().withNewMetadata().withNamespace("default").withName("web")
                    .addToLabels("highlander.plexobject.io/injected", "true").endMetadata().withNewSpec()
                    .withNewSelector().withMatchLabels(Map.of("app", "web")).endSelector().withNewTemplate()
                    .withNewMetadata().addToLabels("app", "web").endMetadata().withNewSpec().addNewContainer()
                    .withName("web").withImage("web").endContainer().endSpec().endTemplate().endSpec().build())
                    .create();
            Path log = folder.resolve("log");
            Process controller = start(folder, api, "memory", port, log);
            try {
                await().atMost(Duration.ofMinutes(10)).pollInterval(Duration.ofSeconds(1))
                        .failFast(() -> assertThat(controller.isAlive()).as("%s", Files.readString(log)).isTrue())
                        .untilAsserted(() -> assertThat(api.unlisted())
                                .as("unfinished lists; the controller's log: %s", Files.readString(log)).isEmpty());
                await().atMost(Duration.ofMinutes(1)).ignoreExceptionsInstanceOf(IOException.class)
                        .untilAsserted(() -> {
                            assertThat(get(port, "api/shards")).contains("Only namespace default is shown");
                            assertThat(get(port, "readyz")).isNotEmpty();
                        });
                long live = liveBytes(controller);
                System.out.println("live heap: " + (live >> 20) + " MiB");
                assertThat(live).isLessThan(MAX_LIVE_BYTES);
            } finally {
                controller.destroyForcibly().waitFor();
            }
        }
    }

    @Test
    void startsAndLeadsDespiteThrottling(@TempDir Path folder) throws Exception {
        int port = Ports.next();
        try (TestCluster cluster = TestCluster.start();
                CrowdedApiServer api = new CrowdedApiServer(cluster.client(), List.of())) {
            api.throttleFirstRequests();
            Path log = folder.resolve("log");
            Process controller = start(folder, api, "lease", port, log);
            try {
                await().atMost(Duration.ofMinutes(3)).ignoreExceptionsInstanceOf(IOException.class)
                        .failFast(() -> assertThat(controller.isAlive()).as("%s", Files.readString(log)).isTrue())
                        .untilAsserted(() -> {
                            assertThat(get(port, "readyz")).isNotEmpty();
                            assertThat(get(port, "metrics")).contains("k8_highlander_is_leader 1.0");
                        });
            } finally {
                controller.destroyForcibly().waitFor();
            }
        }
    }

    private static List<Crowd> crowds() {
        String managed = "'managed-by':'k8-highlander'," + TENANT;
        String injected = "'highlander.plexobject.io/injected':'true'";
        String template = "'spec':{'template':{" + POD + "}}";
        return Stream.concat(Stream.of(
                crowd("/api/v1/events", "", 300_000, "",
                        "'type':'Warning','reason':'Unhealthy','message':'Readiness probe failed #',"
                                + "'lastTimestamp':'2026-01-01T00:00:00Z','involvedObject':{'kind':'Pod','namespace':'team','name':'pod-#','uid':'pod-#'}"),
                crowd("/apis/coordination.k8s.io/v1" + IN_DEFAULT + "leases", "highlander.plexobject.io/guard=true",
                        100_000,
                        "'highlander.plexobject.io/guard':'true'},'annotations':{'guard.highlander.plexobject.io/epoch':'#',"
                                + "'guard.highlander.plexobject.io/claim':'claim-#','guard.highlander.plexobject.io/witness-terms':'claim-#,15000,key-#',"
                                + "'guard.highlander.plexobject.io/witnesses':'controller,place-#,id-#,127.0.0.1,1,node-#,zone'",
                        "'spec':{'holderIdentity':'pod-#','leaseDurationSeconds':15,'renewTime':'2026-01-01T00:00:00.000000Z'}"),
                crowd("/api/v1/pods", "managed-by=k8-highlander", 100_000, managed, POD),
                crowd("/api/v1/pods", "highlander.plexobject.io/injected=true", 50_000, injected, POD),
                crowd("/apis/apps/v1/deployments", "managed-by=k8-highlander", 25_000, managed, template),
                crowd("/apis/apps/v1/deployments", "highlander.plexobject.io/injected=true", 25_000, injected,
                        template),
                crowd(OURS + "workloadrecords", "managed-by=k8-highlander", 100_000, managed, "'spec':{}"),
                crowd("/apis/shard.io/v1/shardconfigs", "", 10_000, "", "'spec':{'minShards':2,'maxShards':10}"),
                crowd("/apis/shard.io/v1/shardinstances", "", 100_000, "",
                        "'spec':{'shardId':'shard-#','config':'object-#','epoch':1,'holder':'token-#'}")),
                Stream.of("workloadprocesses", "workloadcronjobs", "workloadservices", "workloadpersistents")
                        .map(plural -> crowd(OURS + plural, "", 25_000, "",
                                "'spec':{'image':'app:#','command':['run','#']}")))
                .toList();
    }

    private static Crowd crowd(String path, String selector, int count, String labels, String body) {
        String namespace = path.contains(IN_DEFAULT) ? "default" : "team";
        return new Crowd(path, selector, count,
                ("{'metadata':{'namespace':'" + namespace + "','name':'object-#','uid':'uid-#','resourceVersion':'1',"
                        + "'generation':1,'creationTimestamp':'2026-01-01T00:00:00Z','labels':{" + labels + "}}," + body
                        + "}").replace('\'', '"'));
    }

    private static Process start(Path folder, CrowdedApiServer api, String store, int port, Path log)
            throws IOException {
        Path kubeconfig = Files.writeString(folder.resolve("kubeconfig"), """
                current-context: c
                contexts: [{name: c, context: {cluster: c, user: u}}]
                clusters: [{name: c, cluster: {server: '%s'}}]
                users: [{name: u, user: {}}]
                """.formatted(api.url()));
        return ChildProcesses.start(new ProcessBuilder(jdk("java"), "@../../deploy/image/options/product", HEAP, "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName(), "controller", "--storage-type", store, "--kubeconfig", kubeconfig.toString(),
                "--port", Integer.toString(port)).redirectErrorStream(true).redirectOutput(log.toFile()));
    }

    /** The histogram follows a full collection, and ends with the total. */
    private static long liveBytes(Process process) throws IOException, InterruptedException {
        String histogram = ProcessResult.of(jdk("jcmd"), Long.toString(process.pid()), "GC.class_histogram").output()
                .strip();
        return Long.parseLong(histogram.substring(histogram.lastIndexOf(' ') + 1));
    }

    private static String get(int port, String path) throws IOException {
        try (InputStream body = URI.create("http://127.0.0.1:" + port + "/" + path).toURL().openStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static String jdk(String tool) {
        return Path.of(System.getProperty("java.home"), "bin", tool).toString();
    }
}
