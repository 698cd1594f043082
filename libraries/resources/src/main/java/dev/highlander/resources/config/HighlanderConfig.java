package dev.highlander.resources.config;

import dev.highlander.resources.NodeLossPolicy;
import dev.highlander.resources.Workload;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Everything a controller is told. Read by {@link ConfigReader}; prints without secrets.
 *
 * @param id who this controller is among those of its tenant; a label value
 * @param tenant which group of controllers it belongs to; a label value
 * @param port the console's port; 0 for any that is free
 * @param console where the console listens, and to whom it answers
 * @param namespace namespace of workloads that name none
 * @param storageType where ownership is kept
 * @param redis where Redis is, if ownership is kept there
 * @param databaseUrl present if ownership is kept in a database
 * @param raft with whom it is agreed upon, if by Raft
 * @param cluster which cluster is looked after
 * @param logging what is logged
 * @param leader how ownership is timed
 * @param metrics where metrics are served
 * @param workloads what is to run; no two have the same key
 * @param workloadsComplete whether they come from a file that has a {@code workloads} section and does not look cut off
 * @param prune whether workloads that a complete file no longer lists are removed
 * @param allNamespaces whether custom resources without a tenant label are served in every namespace, not only in {@code namespace}
 * @param remainsFollower whether this controller never tries to lead
 * @param guard what applies to all guards
 * @param notifications who is told of failures
 */
public record HighlanderConfig(String id, String tenant, int port, Console console, String namespace,
        StorageType storageType,
        Redis redis,
        Optional<DatabaseUrl> databaseUrl, Raft raft, Cluster cluster, Logging logging, Leader leader, Metrics metrics,
        List<Workload> workloads, boolean workloadsComplete, boolean prune, boolean allNamespaces,
        boolean remainsFollower, GuardConfig guard, NotificationConfig notifications) {
    public HighlanderConfig {
        workloads = List.copyOf(workloads);
    }

    /** Without notifications. */
    public HighlanderConfig(String id, String tenant, int port, Console console, String namespace,
            StorageType storageType, Redis redis, Optional<DatabaseUrl> databaseUrl, Raft raft, Cluster cluster,
            Logging logging, Leader leader, Metrics metrics, List<Workload> workloads, boolean workloadsComplete,
            boolean prune, boolean allNamespaces, boolean remainsFollower, GuardConfig guard) {
        this(id, tenant, port, console, namespace, storageType, redis, databaseUrl, raft, cluster, logging, leader,
                metrics, workloads, workloadsComplete, prune, allNamespaces, remainsFollower, guard,
                NotificationConfig.NONE);
    }

    /** Without settings for guards. */
    public HighlanderConfig(String id, String tenant, int port, Console console, String namespace,
            StorageType storageType, Redis redis, Optional<DatabaseUrl> databaseUrl, Raft raft, Cluster cluster,
            Logging logging, Leader leader, Metrics metrics, List<Workload> workloads, boolean workloadsComplete,
            boolean prune, boolean allNamespaces, boolean remainsFollower) {
        this(id, tenant, port, console, namespace, storageType, redis, databaseUrl, raft, cluster, logging, leader,
                metrics, workloads, workloadsComplete, prune, allNamespaces, remainsFollower, GuardConfig.NONE);
    }

    /** A controller that may lead, serves its own namespace, and prunes if it lists any workload. */
    public HighlanderConfig(String id, String tenant, int port, Console console, String namespace,
            StorageType storageType, Redis redis, Optional<DatabaseUrl> databaseUrl, Raft raft, Cluster cluster,
            Logging logging, Leader leader, Metrics metrics, List<Workload> workloads) {
        this(id, tenant, port, console, namespace, storageType, redis, databaseUrl, raft, cluster, logging, leader,
                metrics, workloads, !workloads.isEmpty(), true, false, false);
    }

    /**
     * Where the console listens, and to whom it answers.
     *
     * @param bind an IP address; a loopback one unless somebody is named who may come in
     * @param readTokens the file of the tokens that may look
     * @param operateTokens the file of the tokens that may look and change something
     * @param tlsDir the folder with {@code tls.crt} and {@code tls.key}; without it the console speaks plain HTTP
     * @param clientCa the file with the authorities whose certificates let somebody in; only with {@code tlsDir}
     * @param openMetrics whether everybody may read the metrics
     */
    public record Console(String bind, Optional<Path> readTokens, Optional<Path> operateTokens, Optional<Path> tlsDir,
            Optional<Path> clientCa, boolean openMetrics) {
        /** Loopback, where whoever reaches it may do everything. */
        public static final Console LOOPBACK = new Console("127.0.0.1", Optional.empty(), Optional.empty(),
                Optional.empty(), Optional.empty(), false);

        /** Whether anybody is named who may come in; else all who reach it may. */
        public boolean guarded() {
            return readTokens.isPresent() || operateTokens.isPresent() || clientCa.isPresent();
        }
    }

    /**
     * A Redis server.
     *
     * @param addr where it is, unless there is a URI
     * @param uri more than an address can say (Sentinel, cluster, TLS), and may hold a password; empty if there is none
     * @param username the user; empty for the default one
     * @param db number of the database, unless there is a URI
     * @param sentinelUsername the user at the sentinels; empty for the default one
     * @param caFile the CA certificates to trust, PEM; the JDK's if left out
     * @param certFile the client certificate, PEM; present together with {@code keyFile}
     * @param replicas how many replicas must have a write before it counts
     */
    public record Redis(HostPort addr, Secret uri, String username, Secret password, int db, String sentinelUsername,
            Secret sentinelPassword, Optional<Path> caFile, Optional<Path> certFile, Optional<Path> keyFile,
            int replicas) {
        /** Without credentials for sentinels, certificates, or replicas to wait for. */
        public Redis(HostPort addr, Secret uri, String username, Secret password, int db) {
            this(addr, uri, username, password, db, "", Secret.NONE, Optional.empty(), Optional.empty(),
                    Optional.empty(), 0);
        }
    }

    /**
     * The nodes that agree by Raft.
     *
     * @param members all that begin together, each {@code id=host:port}, one of the ids is this controller's; or only {@code dns:SERVICE:PORT}
     * @param bind the address to listen on; empty for all
     * @param dataDir where the log is kept; in memory if left out
     * @param tlsDir the folder with {@code ca.crt}, {@code tls.crt} and {@code tls.key}
     * @param insecure whether they talk in plain text
     * @param expected how many nodes DNS must name before they begin a group; 1 to 99
     * @param removalGrace how long a node that DNS names no more stays a member
     */
    public record Raft(List<String> members, String bind, Optional<Path> dataDir, Optional<Path> tlsDir,
            boolean insecure, int expected, Duration removalGrace) {
        /** Copies the list. */
        public Raft {
            members = List.copyOf(members);
        }
    }

    /**
     * The cluster that is looked after.
     *
     * @param kubeconfig how to reach it; by the service account of the pod if left out
     * @param lossPolicy what becomes of its workloads when its controllers are silent and another cluster takes over
     * @param lossTimeout how long it may be silent, if it is replaced then
     * @param guardImage the image that supplies its guarded pods with agent and gate; the controller's own if left out
     * @param guardAcrossClusters whether its guarded pods also hold a lease in the store
     */
    public record Cluster(String name, Optional<Path> kubeconfig, NodeLossPolicy lossPolicy, Duration lossTimeout,
            Optional<String> guardImage, boolean guardAcrossClusters) {
        /** Without an image for guards. */
        public Cluster(String name, Optional<Path> kubeconfig, NodeLossPolicy lossPolicy, Duration lossTimeout) {
            this(name, kubeconfig, lossPolicy, lossTimeout, Optional.empty(), lossPolicy == NodeLossPolicy.REPLACE);
        }
    }

    /** What is logged, and how. */
    public record Logging(LogLevel level, LogFormat format) {}

    /**
     * How ownership is timed.
     *
     * @param lockTtl how long a lost owner keeps others waiting; over {@code renewInterval}
     * @param renewInterval how often the owner renews
     */
    public record Leader(Duration lockTtl, Duration renewInterval) {}

    /**
     * Where metrics are served.
     *
     * @param port the console's port if left out
     */
    public record Metrics(Optional<Integer> port, String path) {}

    /** The same settings with other workloads. */
    public HighlanderConfig with(List<Workload> others) {
        return new HighlanderConfig(id, tenant, port, console, namespace, storageType, redis, databaseUrl, raft,
                cluster, logging, leader, metrics, others, workloadsComplete, prune, allNamespaces, remainsFollower,
                guard, notifications);
    }

    /** The settings that only a restart changes: all but the workloads and their pruning. */
    public HighlanderConfig withoutWorkloads() {
        return new HighlanderConfig(id, tenant, port, console, namespace, storageType, redis, databaseUrl, raft,
                cluster, logging, leader, metrics, List.of(), false, true, allNamespaces, remainsFollower, guard,
                notifications);
    }

    /** Whether what an earlier file created, and {@link #workloads} does not list, is removed. */
    public boolean removesUnlisted() {
        return prune && workloadsComplete;
    }

    /** All settings on one line, without the workloads: fit for a log. */
    @Override
    public String toString() {
        return "id=%s tenant=%s port=%d namespace=%s storageType=%s redis=%s databaseURL=%s cluster=%s workloads=%d"
                .formatted(id, tenant,
                        port, namespace, storageType, redis.addr, databaseUrl.map(DatabaseUrl::toString).orElse(""),
                        cluster.name,
                        workloads.size());
    }
}
