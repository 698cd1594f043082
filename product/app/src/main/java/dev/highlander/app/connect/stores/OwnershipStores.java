package dev.highlander.app.connect.stores;

import dev.highlander.app.cli.UserError;
import dev.highlander.ownership.Fence;
import dev.highlander.ownership.InProcessLeaseStore;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.kubernetes.KubernetesLeaseOptions;
import dev.highlander.ownership.kubernetes.KubernetesLeaseStore;
import dev.highlander.ownership.mysql.MySqlLeaseStore;
import dev.highlander.ownership.postgres.PostgresLeaseStore;
import dev.highlander.ownership.postgres.PostgresLeaseStoreConfig;
import dev.highlander.ownership.raft.RaftConfig;
import dev.highlander.ownership.raft.RaftNode;
import dev.highlander.ownership.raft.RaftReplica;
import dev.highlander.ownership.redis.RedisLeaseStore;
import dev.highlander.ownership.redis.RedisLeaseStoreConfig;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.NodeLossPolicy;
import dev.highlander.resources.config.DatabaseUrl;
import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.resources.config.StorageType;
import dev.highlander.workloads.base.api.KubernetesFence;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.function.Supplier;

/** Opens the store that a configuration names. */
public final class OwnershipStores {
    /**
     * The libraries' wait after a server's start would come on top of the product's own: a controller learns of lost data from its cluster's
     * fence, and a guard waits one lease at the first use of a name.
     */
    private static final boolean RESTART_WAIT = false;

    private OwnershipStores() {}

    /** The tenant's leader lease, named like the Go controller's lock. */
    public static LeaseName leaderLease(String tenant) {
        return LeaseName.of("highlander-leader-lock:" + tenant);
    }

    /**
     * An in-memory store whose epochs continue above the fence's. Only for a process that is known to be the only
     * controller.
     *
     * @param fence keeps the highest epoch across restarts
     */
    public static OwnershipStore inProcess(LeaseName lease, Fence fence, TimeSource time) {
        InProcessLeaseStore store = new InProcessLeaseStore(time);
        store.continueAfter(lease, fence).toCompletableFuture().join();
        return new OwnershipStore(store, fence, StorageType.MEMORY, "", () -> true);
    }

    /**
     * Kubernetes Leases, whatever the configuration says. For a cluster that other controllers act in too.
     *
     * @param client the cluster's client; the caller closes it
     */
    public static OwnershipStore inCluster(HighlanderConfig config, KubernetesClient client, TimeSource time,
            InstantSource clock) {
        return kubernetes(config, new KubernetesFence(client, config.namespace(), config.tenant()), client, time,
                clock);
    }

    /**
     * The configured store, with the cluster's fence.
     *
     * @param client the cluster's client; the caller closes it
     * @throws UserError if the store cannot be used as configured
     */
    public static OwnershipStore open(HighlanderConfig config, Supplier<KubernetesClient> client, TimeSource time,
            InstantSource clock) {
        Fence fence = new KubernetesFence(client.get(), config.namespace(), config.tenant());
        return config.storageType() == StorageType.MEMORY
                ? inProcess(leaderLease(config.tenant()), fence, time)
                : open(config, fence, client, time, clock);
    }

    /**
     * The configured store without a fence, for commands that do not lead.
     *
     * @param client called only for Kubernetes Leases; the caller closes the client
     * @throws UserError if the store cannot be used as configured, or is another process's memory
     */
    public static LeaseStore lookInto(HighlanderConfig config, Supplier<KubernetesClient> client, TimeSource time,
            InstantSource clock) {
        return config.storageType() == StorageType.RAFT
                // Connects as a client, because a member would get a vote.
                ? new LeasesFromOutside(RaftSettings.admin(config, time))
                : open(config, Fence.none(), client, time, clock).leases();
    }

    /**
     * The configured store for a guard. Its leases end only by expiry, because the program may outlive the process that holds them.
     * No fence checks the program's writes, so on Redis they wait for replicas.
     *
     * @throws UserError as {@link #lookInto}
     */
    public static LeaseStore forGuard(HighlanderConfig config, Supplier<KubernetesClient> client, TimeSource time,
            InstantSource clock) {
        try {
            return switch (config.storageType()) {
                case DATABASE -> database(config, Fence.none(), time, false).leases();
                case REDIS -> RedisLeaseStore.open(redisBuilder(config).build(), time);
                case MEMORY, LEASE, RAFT -> lookInto(config, client, time, clock);
            };
        } catch (IllegalArgumentException e) {
            throw new UserError(String.valueOf(e.getMessage()));
        }
    }

    private static OwnershipStore open(HighlanderConfig config, Fence fence, Supplier<KubernetesClient> client,
            TimeSource time, InstantSource clock) {
        try {
            return switch (config.storageType()) {
                case MEMORY -> throw new UserError(
                        "storageType: `memory` is kept inside one process, and cannot be read from another");
                case REDIS -> redis(config, fence, time);
                // The right to run workloads must outlast the controller that renewed it last.
                case DATABASE -> database(config, fence, time, config.cluster().lossPolicy() != NodeLossPolicy.REPLACE
                        || config.cluster().lossTimeout().compareTo(Duration.ofMinutes(1)) > 0);
                case LEASE -> kubernetes(config, fence, client.get(), time, clock);
                case RAFT -> raft(config, fence, time, clock);
            };
        } catch (IllegalArgumentException e) {
            throw new UserError(String.valueOf(e.getMessage()));
        }
    }

    /**
     * How the controller reaches the Redis that a configuration names. Its writes are fenced, so by default they wait for no replica.
     *
     * @throws IllegalArgumentException naming the setting that cannot be used
     */
    public static RedisLeaseStoreConfig redisSettings(HighlanderConfig config) {
        return redisBuilder(config).replicas(config.redis().replicas()).build();
    }

    private static RedisLeaseStoreConfig.Builder redisBuilder(HighlanderConfig config) {
        HighlanderConfig.Redis redis = config.redis();
        String address = redis.uri().isPresent() ? redis.uri().reveal() : redis.addr().toString();
        RedisLeaseStoreConfig.Builder builder = RedisLeaseStoreConfig.ofHighlander(address, redis.password().reveal(),
                redis.db());
        if (!redis.username().isEmpty() && redis.password().isPresent()) {
            builder.credentials(redis.username(), redis.password().reveal());
        } else if (!redis.username().isEmpty()) {
            builder.user(redis.username());
        }
        if (redis.sentinelPassword().isPresent()) {
            builder.sentinelCredentials(redis.sentinelUsername().isEmpty() ? null : redis.sentinelUsername(),
                    redis.sentinelPassword().reveal());
        }
        redis.caFile().ifPresent(file -> builder.trustedCertificates(readable("redis.caFile", file)));
        redis.certFile().ifPresent(file -> builder.clientCertificate(readable("redis.certFile", file),
                readable("redis.keyFile", redis.keyFile().orElseThrow())));
        if (redis.hasReplicas()) {
            builder.replicas(redis.replicas());
        }
        return builder.restartWait(RESTART_WAIT).clusterName(config.cluster().name())
                .commandTimeout(requestTimeout(config, Duration.ofSeconds(1)));
    }

    private static Path readable(String setting, Path file) {
        if (!Files.isReadable(file)) {
            throw new IllegalArgumentException(setting + ": `" + file + "` cannot be read; expected a PEM file");
        }
        return file;
    }

    private static OwnershipStore redis(HighlanderConfig config, Fence fence, TimeSource time) {
        RedisLeaseStoreConfig settings = redisSettings(config);
        RedisLeaseStore store = RedisLeaseStore.open(settings, time);
        return new OwnershipStore(store, fence, StorageType.REDIS, settings.uri(), store::isConnected);
    }

    private static OwnershipStore database(HighlanderConfig config, Fence fence, TimeSource time,
            boolean sessionWatch) {
        DatabaseUrl url = config.databaseUrl().orElseThrow();
        if (!url.mysql()) {
            return postgres(config, fence, time, sessionWatch);
        }
        // MariaDB's driver also speaks to MySQL.
        MySqlLeaseStore store = MySqlLeaseStore.open("jdbc:mariadb://" + url.hosts() + "/" + url.database()
                + (url.parameters().isEmpty() ? "" : "?" + url.parameters()), url.user(), url.password().reveal(),
                RESTART_WAIT, time);
        return new OwnershipStore(store, fence, StorageType.DATABASE, url.toString(), store::isConnected);
    }

    private static OwnershipStore postgres(HighlanderConfig config, Fence fence, TimeSource time,
            boolean sessionWatch) {
        PostgresLeaseStore store = PostgresLeaseStore.open(postgresSettings(config, sessionWatch), time);
        return new OwnershipStore(store, fence, StorageType.DATABASE, config.databaseUrl().orElseThrow().toString(),
                store::isConnected);
    }

    /** How the configured database is reached. */
    public static PostgresLeaseStoreConfig postgresSettings(HighlanderConfig config, boolean sessionWatch) {
        DatabaseUrl url = config.databaseUrl().orElseThrow();
        return PostgresLeaseStoreConfig.builder(url.withoutPassword())
                .password(url.password().reveal())
                .clusterName(config.cluster().name())
                .sessionWatch(sessionWatch)
                .restartWait(RESTART_WAIT)
                .heartbeat(Duration.ofMillis(Math.min(5000, config.leader().lockTtl().toMillis())))
                .responseTimeout(requestTimeout(config, Duration.ofSeconds(2))).build();
    }

    private static OwnershipStore kubernetes(HighlanderConfig config, Fence fence, KubernetesClient client,
            TimeSource time, InstantSource clock) {
        KubernetesLeaseStore store = new KubernetesLeaseStore(client, KubernetesLeaseOptions.in(config.namespace())
                .withRequestTimeout(requestTimeout(config, Duration.ofSeconds(5))), time, clock);
        return new OwnershipStore(store, fence, StorageType.LEASE,
                config.namespace() + "/"
                        + KubernetesLeaseStore.objectName(leaderLease(config.tenant())),
                store::isConnected);
    }

    /** One group for each tenant. A new log restarts its epochs, so they continue above the cluster's fence. */
    static OwnershipStore raft(HighlanderConfig config, Fence fence, TimeSource time, InstantSource clock) {
        RaftConfig.Builder builder = RaftSettings.node(config);
        RaftNode node;
        try {
            node = RaftNode.start(builder.build(), time, clock);
        } catch (IOException | IllegalArgumentException e) {
            throw new UserError("raft: " + e.getMessage());
        }
        RaftReplica replica = node.replica(config.tenant());
        ContinuedEpochs leases = new ContinuedEpochs(replica.leaderLeases(), leaderLease(config.tenant()),
                fence);
        if (config.raft().dataDir().isEmpty()) {
            node.discardLogOnQuorumLoss(config.tenant(), leases::reset);
        }
        return new OwnershipStore(leases, fence, StorageType.RAFT, String.join(", ", config.raft().members()),
                () -> replica.leader() != null, new RaftPlace(node, replica));
    }

    /** The request timeout: short enough to retry a failed renewal in time. */
    private static Duration requestTimeout(HighlanderConfig config, Duration longest) {
        Duration quarter = config.leader().lockTtl().dividedBy(4);
        return quarter.compareTo(longest) < 0 ? quarter : longest;
    }
}
