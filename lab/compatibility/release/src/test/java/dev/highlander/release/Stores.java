package dev.highlander.release;

import static org.awaitility.Awaitility.await;

import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.controlplane.store.journal.JournalStore;
import dev.highlander.controlplane.store.postgres.PostgresStore;
import dev.highlander.controlplane.store.postgres.PostgresStoreConfig;
import dev.highlander.ownership.Fence;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.fence.FileFence;
import dev.highlander.ownership.fence.RedisFence;
import dev.highlander.ownership.fence.SqlFence;
import dev.highlander.ownership.kubernetes.KubernetesLeaseOptions;
import dev.highlander.ownership.kubernetes.KubernetesLeaseStore;
import dev.highlander.ownership.postgres.PostgresLeaseStore;
import dev.highlander.ownership.postgres.PostgresLeaseStoreConfig;
import dev.highlander.ownership.raft.RaftAdmin;
import dev.highlander.ownership.raft.RaftConfig;
import dev.highlander.ownership.raft.RaftMember;
import dev.highlander.ownership.raft.RaftNode;
import dev.highlander.ownership.redis.RedisLeaseStore;
import dev.highlander.ownership.redis.RedisLeaseStoreConfig;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.workloads.base.api.KubernetesFence;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.lettuce.core.RedisClient;
import io.lettuce.core.ScriptOutputType;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.postgresql.ds.PGSimpleDataSource;

/** Opens each store with the same settings in the release and in the working tree. It may use only API that both have. */
final class Stores implements AutoCloseable {
    enum Leases {
        POSTGRES,
        REDIS,
        KUBERNETES
    }

    enum Fences {
        FILE,
        SQL,
        REDIS,
        CONFIG_MAP
    }

    /** Shorter than the wait for the writing process, so that it can say what it waited for. */
    static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** So small that a few objects fill several segments and cause a snapshot. */
    private static final StoreOptions SMALL = StoreOptions.defaults().writing(8192, 8192);

    private final Path directory;
    private final int postgresPort;
    private final int redisPort;
    private final int raftPort;
    private final Path kubeconfig;
    private final Deque<Runnable> closers = new ArrayDeque<>();
    private final SystemTime time = new SystemTime("stores");

    Stores(Path directory, int postgresPort, int redisPort, int raftPort, Path kubeconfig) {
        this.directory = directory;
        this.postgresPort = postgresPort;
        this.redisPort = redisPort;
        this.raftPort = raftPort;
        this.kubeconfig = kubeconfig;
    }

    /** The arguments of the constructor, for {@link StoredData#main}. */
    Object[] arguments() {
        return new Object[]{directory, postgresPort, redisPort, raftPort, kubeconfig};
    }

    Path directory() {
        return directory;
    }

    Store journal() {
        return JournalStore.open(directory.resolve("journal"), SMALL);
    }

    Store postgresObjects() {
        return PostgresStore.open(PostgresStoreConfig.builder(jdbcUrl()).properties(Map.of("user", "postgres"))
                .schema("objects").answerTimeout(TIMEOUT).build(), directory.resolve("last-seen"), SMALL);
    }

    LeaseStore leases(Leases kind) {
        return switch (kind) {
            case POSTGRES -> postgresLeases("leases", false);
            case REDIS -> connected(RedisLeaseStore.open(RedisLeaseStoreConfig.builder(redisUri())
                    .commandTimeout(TIMEOUT).connectTimeout(TIMEOUT).build(), time));
            case KUBERNETES -> new KubernetesLeaseStore(kubernetes(),
                    KubernetesLeaseOptions.in("default").withRequestTimeout(TIMEOUT), time, InstantSource.system());
        };
    }

    LeaseStore postgresLeases(String schema, boolean sessions) {
        PostgresLeaseStore store = PostgresLeaseStore.open(
                PostgresLeaseStoreConfig.builder("postgres://postgres@127.0.0.1:" + postgresPort + "/postgres")
                        .schema(schema).sessionWatch(sessions).responseTimeout(TIMEOUT).connectTimeout(TIMEOUT).build(),
                time);
        await().atMost(TIMEOUT).until(store::isConnected);
        return store;
    }

    RaftNode raft() throws IOException {
        return RaftNode.start(RaftConfig.builder("a", List.of(new RaftMember("a", "127.0.0.1", raftPort)))
                .bind("127.0.0.1").dataDir(directory.resolve("raft")).insecure().requestTimeout(TIMEOUT).build(), time,
                InstantSource.system());
    }

    /** Into the file {@code raft-backup}, while {@link #raft} runs. */
    void backUpRaft() throws IOException, InterruptedException {
        try (RaftAdmin admin = RaftAdmin.connect("default", List.of(new RaftMember("a", "127.0.0.1", raftPort)), null,
                time, TIMEOUT)) {
            long _ = admin.backup(directory.resolve("raft-backup"));
        }
    }

    Fence fence(Fences kind) throws IOException {
        return switch (kind) {
            case FILE -> FileFence.open(directory.resolve("fence"));
            case SQL -> sqlFence();
            case REDIS -> redisFence();
            case CONFIG_MAP -> new KubernetesFence(kubernetes(), "default", "team");
        };
    }

    SqlFence sqlFence() {
        return SqlFence.in(database());
    }

    DataSource database() {
        PGSimpleDataSource database = new PGSimpleDataSource();
        database.setUrl(jdbcUrl());
        database.setUser("postgres");
        return database;
    }

    @Override
    public void close() {
        closers.forEach(Runnable::run);
        time.close();
    }

    private static LeaseStore connected(RedisLeaseStore store) {
        await().atMost(TIMEOUT).until(store::isConnected);
        return store;
    }

    private Fence redisFence() {
        RedisClient client = RedisClient.create(redisUri());
        closers.push(client::close);
        var commands = client.connect().async();
        return new RedisFence((script, keys, values) -> commands.eval(script, ScriptOutputType.MULTI,
                keys.toArray(String[]::new), values.toArray(String[]::new)));
    }

    KubernetesClient kubernetes() {
        KubernetesClient client = new KubernetesClientBuilder().withConfig(Config.fromKubeconfig(kubeconfig.toFile()))
                .build();
        closers.push(client::close);
        return client;
    }

    private String jdbcUrl() {
        return "jdbc:postgresql://127.0.0.1:" + postgresPort + "/postgres";
    }

    private String redisUri() {
        return "redis://127.0.0.1:" + redisPort;
    }
}
