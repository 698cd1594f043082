package dev.highlander.bench.shards.faults;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.bench.election.Child;
import dev.highlander.bench.election.ElectionException;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.resources.shard.ShardConfig;
import dev.highlander.resources.shard.ShardInstance;
import dev.highlander.resources.shard.ShardNames;
import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * The cluster of the shard fault suite: an in-process API server, with the workers and the manager as child processes.
 */
final class ShardProcesses implements AutoCloseable {
    static final String CONFIG = "keys";
    private static final String MAIN = "dev.highlander.app.Main";
    private static final Duration POLL_INTERVAL = Duration.ofMillis(2);
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final TestCluster cluster = TestCluster.start();
    private final Path folder;
    private final TimeSource time;
    private final Map<String, Child> workers = new TreeMap<>();
    /** Tokens of processes that were killed. */
    private final Set<String> killed = ConcurrentHashMap.newKeySet();
    private Optional<Child> manager = Optional.empty();

    /**
     * Creates the ShardConfig, without starting workers or a manager.
     *
     * @param folder the log directory
     * @param url the endpoint of the workers' HTTP processor
     */
    ShardProcesses(Path folder, Duration lease, String url, TimeSource time) {
        this.folder = folder;
        this.time = time;
        CustomResources.definitions().stream()
                .filter(definition -> definition.getMetadata().getName().endsWith(ShardNames.GROUP))
                .forEach(definition -> client().resource(definition).create());
        ShardConfig config = new ShardConfig();
        config.setMetadata(new ObjectMetaBuilder().withName(CONFIG).withNamespace("default").build());
        config.setSpec(spec(lease, url));
        client().resource(config).create();
    }

    private static ObjectNode spec(Duration lease, String url) {
        try {
            return (ObjectNode) new ObjectMapper().readTree(
                    """
                            {"healthCheckInterval": "%ss", "workers": {"managed": false},
                             "sharded": [{"apiVersion": "v1", "kind": "ConfigMap", "labelSelector": {"matchLabels": {"app": "keys"}}}],
                             "processor": {"http": {"url": "%s"}, "concurrency": 8}}
                            """
                            .formatted(lease.toSeconds(), url));
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("the suite's ShardConfig is not valid JSON", e);
        }
    }

    KubernetesClient client() {
        return cluster.client();
    }

    /** Starts a worker for a shard. */
    Child join(String shard) throws IOException {
        Child worker = Child.start(shard, Child.jvm(List.of(), System.getProperty("java.class.path"), MAIN,
                List.of("shards", "worker", "--config", CONFIG, "--shard", shard, "--kubeconfig",
                        cluster.kubeconfig().toString())),
                folder.resolve(shard + ".log"));
        workers.put(shard, worker);
        return worker;
    }

    Child worker(String shard) {
        return Optional.ofNullable(workers.get(shard)).orElseThrow();
    }

    List<String> workers() {
        return List.copyOf(workers.keySet());
    }

    /** Kills a worker, and starts a new process for its shard. */
    void restart(String shard) throws IOException, InterruptedException {
        ShardInstance before = client().resources(ShardInstance.class).inNamespace("default").withName(shard).require();
        killed.add(before.getSpec().holder());
        worker(shard).kill();
        join(shard);
    }

    /** Sends SIGTERM to a worker, without waiting. */
    void leave(String shard) throws IOException, InterruptedException {
        worker(shard).signal(Child.Signal.TERM);
    }

    /** Waits for a terminated worker to exit. */
    void awaitGone(String shard) throws ElectionException, InterruptedException {
        try (Child gone = worker(shard)) {
            if (!gone.awaitEnd(TIMEOUT)) {
                throw new ElectionException(gone + " does not end" + gone.lastWords(), null);
            }
        }
        workers.remove(shard);
    }

    /** Kills the current manager, if any, and starts a new one. */
    void nextManager() throws IOException {
        manager.ifPresent(Child::killAtOnce);
        manager.ifPresent(Child::close);
        manager = Optional.of(Child.start("manager", Child.jvm(List.of(), ManagerProgram.class,
                List.of(cluster.kubeconfig().toString())), folder.resolve("manager.log")));
    }

    /** Kills the manager. There is none until {@link #nextManager}. */
    void killManager() {
        manager.ifPresent(Child::killAtOnce);
    }

    void drain(String shard, boolean asked) {
        client().resources(ShardInstance.class).inNamespace("default").withName(shard).patch(
                PatchContext.of(PatchType.JSON_MERGE),
                "{\"metadata\":{\"labels\":{\"%s\":\"%s\"}}}".formatted(ShardNames.DRAIN, asked));
    }

    /**
     * Waits until the shards satisfy a condition.
     *
     * @param what describes the condition in the timeout message
     * @return the time waited
     */
    Duration await(String what, Predicate<List<ShardInstance>> state) throws ElectionException, InterruptedException {
        long begin = time.nanos();
        while (true) {
            List<ShardInstance> shards = client().resources(ShardInstance.class).inNamespace("default").list()
                    .getItems();
            if (state.test(shards)) {
                return time.since(begin);
            }
            for (Child worker : workers.values()) {
                if (!worker.isAlive()) {
                    throw new ElectionException(worker + " has ended" + worker.lastWords(), null);
                }
            }
            if (time.since(begin).compareTo(TIMEOUT) > 0) {
                throw new ElectionException("timed out after " + TIMEOUT + " waiting until " + what + ": "
                        + shards.stream().map(shard -> shard.getSpec().toString()).toList(), null);
            }
            Thread.sleep(POLL_INTERVAL);
        }
    }

    /** Waits until this many workers own the whole ring, and no move is in progress. */
    Duration awaitSettled(int owners) throws ElectionException, InterruptedException {
        return await(owners + " workers own everything", new Settled(owners, Set.copyOf(killed)));
    }

    @Override
    public void close() {
        workers.values().forEach(Child::close);
        manager.ifPresent(Child::close);
        cluster.close();
    }
}
