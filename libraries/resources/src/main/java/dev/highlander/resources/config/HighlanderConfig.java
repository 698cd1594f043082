package dev.highlander.resources.config;

import dev.highlander.resources.NodeLossPolicy;
import dev.highlander.resources.Workload;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A controller's configuration, as read by {@link ConfigReader}. Its {@code toString} shows no secrets.
 *
 * @param id this controller's identity within its tenant; a label value
 * @param tenant the group of controllers to which it belongs; a label value
 * @param port the console's port; 0 for any free port
 * @param console the console's address and authentication
 * @param namespace the default namespace of workloads
 * @param storageType the lease store
 * @param redis the settings of a Redis lease store
 * @param databaseUrl present for a SQL lease store
 * @param raft the settings of a Raft lease store
 * @param cluster the managed cluster
 * @param logging the log level and format
 * @param leader the timing of leader election
 * @param metrics where metrics are served
 * @param workloads the declared workloads, with unique keys
 * @param workloadsComplete whether they come from a file that has a {@code workloads} section and does not look
 *     truncated
 * @param prune whether workloads that a complete file no longer lists are removed
 * @param allNamespaces whether custom resources without a tenant label are served in every namespace, not only in
 *     {@code namespace}
 * @param remainsFollower whether this controller never tries to lead
 * @param guard the settings for all guards
 * @param notifications the receivers of failure notifications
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

    /**
     * The console's listen address, TLS and authentication.
     *
     * @param bind an IP address, which must be a loopback address unless authentication is configured
     * @param readTokens the file of read-only bearer tokens
     * @param operateTokens the file of bearer tokens that may also make changes
     * @param tlsDir the directory with {@code tls.crt} and {@code tls.key}; without it the console serves plain HTTP
     * @param clientCa the file of CAs that are trusted for client certificates; requires {@code tlsDir}
     * @param openMetrics whether metrics are served without authentication
     * @param tokenDir a directory whose files {@code read} and {@code operate} have further tokens
     * @param localToken the token file of {@code up --require-token}
     * @param users the file of named users, each with a role and a token
     */
    public record Console(String bind, Optional<Path> readTokens, Optional<Path> operateTokens, Optional<Path> tlsDir,
            Optional<Path> clientCa, boolean openMetrics, Optional<Path> tokenDir, Optional<Path> localToken,
            Optional<Path> users) {
        /** Listens on loopback, without authentication. */
        public static final Console LOOPBACK = new Console("127.0.0.1", Optional.empty(), Optional.empty(),
                Optional.empty(), Optional.empty(), false, Optional.empty(), Optional.empty(), Optional.empty());

        /** Returns whether authentication is configured. */
        public boolean guarded() {
            return readTokens.isPresent() || operateTokens.isPresent() || tokenDir.isPresent() || clientCa.isPresent()
                    || localToken.isPresent() || users.isPresent();
        }
    }

    /**
     * The settings of the Redis lease store.
     *
     * @param addr the server's address, unless there is a URI
     * @param uri a URI for Sentinel, Cluster or TLS, which may contain a password; empty if there is none
     * @param username the user; empty for the default one
     * @param db number of the database, unless there is a URI
     * @param sentinelUsername the user at the sentinels; empty for the default one
     * @param caFile the CA certificates to trust, PEM; the JDK's if left out
     * @param certFile the client certificate, PEM; present together with {@code keyFile}
     * @param replicas how many replicas must acknowledge each write
     * @param hasReplicas whether that number was set. If not, {@code lock} and guards count the replicas
     */
    public record Redis(HostPort addr, Secret uri, String username, Secret password, int db, String sentinelUsername,
            Secret sentinelPassword, Optional<Path> caFile, Optional<Path> certFile, Optional<Path> keyFile,
            int replicas, boolean hasReplicas) {}

    /**
     * The settings of the Raft lease store.
     *
     * @param members the initial members as {@code id=host:port}, including this controller, or a single
     *     {@code dns:SERVICE:PORT}
     * @param bind the address to listen on; empty for all
     * @param dataDir the log's directory; in memory by default
     * @param tlsDir the directory with {@code ca.crt}, {@code tls.crt} and {@code tls.key}
     * @param insecure whether the nodes use plain text
     * @param expected how many nodes DNS must list before the group is bootstrapped; 1 to 99
     * @param removalGrace how long a node stays a member after it disappears from DNS
     */
    public record Raft(List<String> members, String bind, Optional<Path> dataDir, Optional<Path> tlsDir,
            boolean insecure, int expected, Duration removalGrace) {
        public Raft {
            members = List.copyOf(members);
        }
    }

    /**
     * The cluster that the controller manages.
     *
     * @param kubeconfig its kubeconfig; by default the pod's service account is used
     * @param lossPolicy what happens to its workloads when its controllers are unreachable and another cluster takes
     *     over
     * @param lossTimeout how long it may be unreachable before its workloads are replaced
     * @param guardImage the image that supplies the guard's agent and gate; the controller's own by default
     * @param guardAcrossClusters whether its guarded pods also hold a lease in the store
     */
    public record Cluster(String name, Optional<Path> kubeconfig, NodeLossPolicy lossPolicy, Duration lossTimeout,
            Optional<String> guardImage, boolean guardAcrossClusters) {}

    /** The log level and format. */
    public record Logging(LogLevel level, LogFormat format) {}

    /**
     * The timing of leader election.
     *
     * @param lockTtl the TTL of the leader's lease, which must exceed {@code renewInterval}
     * @param renewInterval how often the leader renews it
     */
    public record Leader(Duration lockTtl, Duration renewInterval) {}

    /**
     * Where metrics are served.
     *
     * @param port the console's port if left out
     */
    public record Metrics(Optional<Integer> port, String path) {}

    /** Returns a copy without the workloads and their pruning. The remaining settings change only with a restart. */
    public HighlanderConfig withoutWorkloads() {
        return new HighlanderConfig(id, tenant, port, console, namespace, storageType, redis, databaseUrl, raft,
                cluster, logging, leader, metrics, List.of(), false, true, allNamespaces, remainsFollower, guard,
                notifications);
    }

    /**
     * Returns whether the controller deletes workloads that an earlier file declared and {@link #workloads} no longer
     * lists.
     */
    public boolean removesUnlisted() {
        return prune && workloadsComplete;
    }

    /** Summarizes the settings on one line without secrets, for logs. */
    @Override
    public String toString() {
        return "id=%s tenant=%s port=%s namespace=%s storageType=%s redis=%s databaseURL=%s cluster=%s workloads=%s"
                .formatted(id, tenant,
                        port, namespace, storageType, redis.addr, databaseUrl.map(DatabaseUrl::toString).orElse(""),
                        cluster.name,
                        workloads.size());
    }
}
