package dev.highlander.app.shards;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.app.Main;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.shard.ShardConfig;
import dev.highlander.resources.shard.ShardInstance;
import dev.highlander.resources.shard.ShardNames;
import dev.highlander.sharding.manager.ManagerListener;
import dev.highlander.sharding.manager.ManagerSettings;
import dev.highlander.sharding.manager.ShardManager;
import dev.highlander.sharding.worker.Identity;
import dev.highlander.sharding.worker.ShardWorker;
import dev.highlander.sharding.worker.Task;
import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** The commands for shards, over the network, while a manager and two workers are at work. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("integration")
class ShardCommandsTest {
    private final TestCluster cluster = TestCluster.start();
    private final SystemTime time = new SystemTime("test-time");
    private final List<AutoCloseable> closed = new ArrayList<>();
    private final List<String> processed = new CopyOnWriteArrayList<>();
    private volatile boolean targetDown = true;

    /** A command's exit code and output. */
    private record Result(int code, String out, String err) {}

    @BeforeAll
    void start() throws Exception {
        CustomResources.definitions().stream()
                .filter(definition -> definition.getMetadata().getName().endsWith(ShardNames.GROUP))
                .forEach(definition -> cluster.client().resource(definition).create());
        cluster.client().resource(new ConfigMapBuilder().withNewMetadata().withNamespace("default").withName("key-1")
                .withLabels(Map.of("app", "demo")).endMetadata().build()).create();
        ShardConfig config = new ShardConfig();
        config.setMetadata(new ObjectMetaBuilder().withName("demo").withNamespace("default").build());
        config.setSpec((ObjectNode) new JsonMapper().readTree(
                """
                        {"healthCheckInterval": "5s", "workers": {"managed": false}, "loadBalanceStrategy": "round-robin", "processor": {"attempts": 1},
                         "sharded": [{"apiVersion": "v1", "kind": "ConfigMap", "labelSelector": {"matchLabels": {"app": "demo"}}}]}
                        """));
        ShardConfig created = cluster.client().resource(config).create();
        closed.add(ShardManager.start(cluster.client(),
                new ManagerSettings("none", List.of(), Duration.ofMillis(100)), ManagerListener.NONE, time,
                InstantSource.system()));
        for (String name : List.of("demo-0", "demo-1")) {
            closed.add(ShardWorker.start(cluster.client(),
                    new ShardWorker.Place(new Identity("default", "demo", name, "", ""), created,
                            created.read(new Problems()).orElseThrow(), Duration.ZERO),
                    this::process, time, InstantSource.system()));
        }
        await().atMost(Duration.ofSeconds(60)).until(() -> json(run("get", "-o", "json")).at("/0/state").asText()
                .equals("Ready") && json(run("get", "-o", "json")).at("/0/shards/1/share").asDouble() == 0.5);
    }

    @AfterAll
    void stop() throws Exception {
        for (AutoCloseable one : closed.reversed()) {
            one.close();
        }
        time.close();
        cluster.close();
    }

    private void process(Task task) throws IOException {
        if (task.name().contains("/order-")) {
            if (targetDown) {
                throw new IOException("the target\nis down");
            }
            processed.add(task.name());
        }
    }

    private Result run(String... arguments) throws Exception {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        String[] line = Stream
                .concat(Stream.concat(Stream.of("shards"), Stream.of(arguments)),
                        Stream.of("--kubeconfig", cluster.kubeconfig().toString()))
                .toArray(String[]::new);
        int code = Main.commandLine().setOut(new PrintWriter(out)).setErr(new PrintWriter(err)).execute(line);
        return new Result(code, out.toString(), err.toString());
    }

    private static JsonNode json(Result result) throws Exception {
        assertThat(result.err()).isEmpty();
        return new JsonMapper().readTree(result.out());
    }

    @Test
    void getShowsEachShardsShare() throws Exception {
        Result result = run("get");
        assertThat(result.code()).isZero();
        assertThat(result.out()).containsPattern("demo +round-robin +2/2 .* 1\\.00 +\\w+")
                .containsPattern("demo-0 +Running +\\S+ +50\\.0 %").contains("HEARTBEAT");
        assertThat(run("get", "-A", "-o", "name").out()).isEqualToIgnoringNewLines("default/demo-0default/demo-1");
        assertThat(run("get", "-o", "yaml").out()).contains("strategy: \"round-robin\"");
    }

    @Test
    void deadLettersAreShownAndRetriedOneOrAll() throws Exception {
        for (int i = 0; i < 50; i++) {
            cluster.client().resource(new ConfigMapBuilder().withNewMetadata().withName("order-" + i)
                    .withLabels(Map.of("app", "demo")).endMetadata().build()).create();
        }
        await().untilAsserted(() -> assertThat(run("get").out()).containsPattern("Degraded +50")
                .contains(": the target is down", "and 45 more"));
        targetDown = false;

        assertThat(run("retry", "configmap/order-7").out()).isEqualTo("1 dead letter queued again\n");
        await().until(() -> processed.equals(List.of("ConfigMap/default/order-7")));
        assertThat(run("retry", "demo", "ConfigMap/default/order-7").err()).contains("is not a dead letter");
        assertThat(run("retry", "pod/order-7").err()).contains("expected one of the kinds in spec.sharded");
        assertThat(run("retry", "configmap/").err()).contains("expected KIND/NAME");
        assertThat(run("retry").out()).isEqualTo("49 dead letters queued again\n");
        await().until(() -> processed.size() == 50);
        assertThat(cluster.client().resources(ShardInstance.class).list().getItems())
                .allMatch(shard -> shard.getMetadata().getAnnotations().isEmpty());
    }

    @Test
    void anUnmanagedWorkerRestartsOnlyForSettingsThatItReads() {
        ShardConfig earlier = cluster.client().resources(ShardConfig.class).withName("demo").require();
        Supplier<Optional<ShardWorker.Place>> changed = () -> WorkerSettings.changed(cluster.client(),
                new ShardWorker.Place(new Identity("default", "demo", "a", "", ""), earlier,
                        earlier.read(new Problems()).orElseThrow(), Duration.ZERO));
        earlier.getSpec().put("maxShards", 7);
        assertThat(changed.get()).isEmpty();
        earlier.getSpec().withObject("/processor").put("attempts", 5);
        assertThat(changed.get().orElseThrow().wanted().processor().orElseThrow().attempts()).isOne();
    }

    @Test
    void planChangesNothing() throws Exception {
        Result result = run("plan", "--add", "2", "--dry-run");
        assertThat(result.code()).isZero();
        assertThat(result.out()).containsPattern("demo-\\d +demo-2 +\\S+ +25\\.0 % .* demo-2 is new")
                .contains("50.0 % of the ring would move");
        assertThat(run("plan").out()).contains("nothing would move");
        assertThat(run("plan", "--remove", "demo-7").err()).contains("--remove demo-7", "it has demo-0, demo-1");
    }

    @Test
    void aKeyIsExplainedByItsObjectAndByItsText() throws Exception {
        JsonNode found = json(run("explain", "configmap/key-1", "-o", "json"));
        assertThat(found.path("owner").asText()).startsWith("demo-");
        JsonNode same = json(run("explain", found.path("key").asText(), "-o", "json"));
        assertThat(same.path("slot")).isEqualTo(found.path("slot"));
        assertThat(run("explain", "configmap/key-1").out()).contains("ConfigMap/default/key-1, keyed by uid",
                "round-robin: it was assigned to");
        assertThat(run("explain", "configmap/key-2"))
                .isEqualTo(new Result(2, "", "highlander: there is no ConfigMap default/key-2\n"));
    }

    @Test
    void aShardIsDrainedAndComesBack() throws Exception {
        Result drained = run("drain", "demo-1");
        assertThat(drained.code()).as(drained.err()).isZero();
        assertThat(drained.err()).contains("demo-1 is being drained", "demo-1 is drained");
        assertThat(run("get").out()).containsPattern("demo-1 +Drained");
        Result back = run("undrain", "demo-1");
        assertThat(back.code()).as(back.err()).isZero();
        Result even = run("rebalance");
        assertThat(even.code()).as(even.err()).isZero();
        assertThat(even.out()).contains("the largest of 2 shares is 1.00 times the mean");
    }

    @Test
    void aMistakeGivesAOneLineErrorWithASuggestion() throws Exception {
        assertThat(run("drain", "demo-11").err()).contains("there is no shard demo-11; did you mean demo-1");
        assertThat(run("get", "dmeo").err()).contains("there is no ShardConfig default/dmeo; did you mean demo?");
        assertThat(run("plan", "--strategy", "random").err()).contains("--strategy random: expected one of consistent");
        assertThat(run("drain", "demo-1", "--timeout", "soon").err()).contains("--timeout soon: expected a duration");
        assertThat(run("get", "-n", "kube-system").err()).contains("no ShardConfigs in this namespace");
    }
}
