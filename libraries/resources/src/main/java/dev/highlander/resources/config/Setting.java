package dev.highlander.resources.config;

import java.util.Arrays;
import java.util.Optional;

/** Every setting with its key, variable, flag and default. {@code docs/reference/config.md} is generated from these and their Javadoc. */
public enum Setting {
    /** This controller's identity. It must be a valid label value. */
    ID("id", "HIGHLANDER_ID", "--id", "the host's name"),
    /** The group of controllers that share a leader and workloads. It must be a valid label value. */
    TENANT("tenant", "HIGHLANDER_TENANT", "--tenant", "default"),
    /** The console's port. */
    PORT("port", "HIGHLANDER_PORT", "--port", "8080"),
    /** The console's listen address. A non-loopback address requires a token file or a client CA. */
    CONSOLE_BIND("console.bind", "HIGHLANDER_CONSOLE_BIND", "--console-bind", "127.0.0.1"),
    /** A file of bearer tokens for the role {@code read}. */
    CONSOLE_READ_TOKENS("console.readTokenFile", "HIGHLANDER_CONSOLE_READ_TOKEN_FILE", "--console-read-token-file", ""),
    /** A file of bearer tokens for the role {@code operate}. */
    CONSOLE_OPERATE_TOKENS("console.operateTokenFile", "HIGHLANDER_CONSOLE_OPERATE_TOKEN_FILE",
            "--console-operate-token-file", ""),
    /** A directory with further token files, {@code read} and {@code operate}. */
    CONSOLE_TOKEN_DIR("console.tokenDir", "HIGHLANDER_CONSOLE_TOKEN_DIR", "--console-token-dir", ""),
    /** A file of named users, each with a role and a token. */
    CONSOLE_USERS("console.usersFile", "HIGHLANDER_CONSOLE_USERS_FILE", "--console-users-file", ""),
    /** A further token file for the role {@code operate}. {@code up --require-token} sets it to its {@code console-token}. */
    CONSOLE_LOCAL_TOKEN("", "HIGHLANDER_CONSOLE_LOCAL_TOKEN_FILE", "--console-local-token-file", ""),
    /** A directory with {@code tls.crt} and {@code tls.key}. Without it the console serves plain HTTP. */
    CONSOLE_TLS_DIR("console.tlsDir", "HIGHLANDER_CONSOLE_TLS_DIR", "--console-tls-dir", ""),
    /** The CA of client certificates, for mTLS. */
    CONSOLE_CLIENT_CA("console.clientCA", "HIGHLANDER_CONSOLE_CLIENT_CA", "--console-client-ca", ""),
    /** Whether metrics are served without authentication. */
    CONSOLE_OPEN_METRICS("console.openMetrics", "HIGHLANDER_CONSOLE_OPEN_METRICS", "--console-open-metrics", "false"),
    /** The namespace of workloads that name none. */
    NAMESPACE("namespace", "HIGHLANDER_NAMESPACE", "--namespace", "default"),
    /** Whether custom resources without a tenant label are served in every namespace. */
    ALL_NAMESPACES("allNamespaces", "HIGHLANDER_ALL_NAMESPACES", "--all-namespaces", "false"),
    /** Whether workloads that the file no longer lists are removed. */
    PRUNE("prune", "HIGHLANDER_PRUNE", "--prune", "true"),
    /** Whether this controller never tries to lead. */
    REMAINS_FOLLOWER("remainsFollower", "HIGHLANDER_REMAINS_FOLLOWER", "", "false"),
    /** The lease store: {@code redis}, {@code db} (PostgreSQL or MySQL), {@code raft}, {@code lease} (Kubernetes) or {@code memory}. {@code up} ignores it. */
    STORAGE_TYPE("storageType", "HIGHLANDER_STORAGE_TYPE", "--storage-type", "redis"),
    /** The host and port of Redis. */
    REDIS_ADDR("redis.addr", "HIGHLANDER_REDIS_ADDR", "--redis-addr", "localhost:6379"),
    /** A URI for Sentinel, Redis Cluster or TLS. It overrides {@code redis.addr}. */
    REDIS_URI("redis.uri", "HIGHLANDER_REDIS_URI", "--redis-uri", ""),
    /** The Redis user. */
    REDIS_USERNAME("redis.username", "HIGHLANDER_REDIS_USERNAME", "", ""),
    /** The Redis password. */
    REDIS_PASSWORD("redis.password", "HIGHLANDER_REDIS_PASSWORD", "--redis-password", ""),
    /** The Redis database. With {@code redis.uri} the URI's is used, with a warning if they differ. */
    REDIS_DB("redis.db", "HIGHLANDER_REDIS_DB", "--redis-db", "0"),
    /** The Sentinel user. */
    REDIS_SENTINEL_USERNAME("redis.sentinelUsername", "HIGHLANDER_REDIS_SENTINEL_USERNAME", "", ""),
    /** The Sentinel password. */
    REDIS_SENTINEL_PASSWORD("redis.sentinelPassword", "HIGHLANDER_REDIS_SENTINEL_PASSWORD", "", ""),
    /** The CA certificates (PEM) to trust for a {@code rediss} URI, instead of the JDK's. */
    REDIS_CA_FILE("redis.caFile", "HIGHLANDER_REDIS_CA_FILE", "", ""),
    /** A client certificate (PEM) for Redis. */
    REDIS_CERT_FILE("redis.certFile", "HIGHLANDER_REDIS_CERT_FILE", "", ""),
    /** That certificate's key (PKCS#8 PEM). */
    REDIS_KEY_FILE("redis.keyFile", "HIGHLANDER_REDIS_KEY_FILE", "", ""),
    /** How many replicas must acknowledge a write ({@code WAIT}). If it is not set, {@code lock} and guards wait for half of them. */
    REDIS_REPLICAS("redis.replicas", "HIGHLANDER_REDIS_REPLICAS", "", "0"),
    /** A PostgreSQL or MySQL URL, or a libpq connection string. Required with {@code db}. */
    DATABASE_URL("databaseURL", "HIGHLANDER_DATABASE_URL", "--database-url", ""),
    /** The Raft members: {@code a=10.0.0.1:7070,b=…} or {@code dns:SERVICE:PORT}. Required with {@code raft}. */
    RAFT_MEMBERS("raft.members", "HIGHLANDER_RAFT_MEMBERS", "--raft-members", ""),
    /** The listen address for Raft. */
    RAFT_BIND("raft.bind", "HIGHLANDER_RAFT_BIND", "--raft-bind", "all addresses"),
    /** The directory of the Raft log. Without it the log is kept in memory. */
    RAFT_DATA_DIR("raft.dataDir", "HIGHLANDER_RAFT_DATA_DIR", "--raft-data-dir", ""),
    /** A directory with {@code ca.crt}, {@code tls.crt} and {@code tls.key}, for mTLS. Required unless {@code raft.insecure} is set. */
    RAFT_TLS_DIR("raft.tlsDir", "HIGHLANDER_RAFT_TLS_DIR", "--raft-tls-dir", ""),
    /** Whether Raft runs without TLS and authentication. */
    RAFT_INSECURE("raft.insecure", "HIGHLANDER_RAFT_INSECURE", "--raft-insecure", "false"),
    /** How many members DNS must list before a new group bootstraps. */
    RAFT_EXPECTED("raft.expected", "HIGHLANDER_RAFT_EXPECTED", "--raft-expected", "3"),
    /** How long a member may be missing from DNS before it is removed; seconds or a duration. */
    RAFT_REMOVAL_GRACE("raft.removalGrace", "HIGHLANDER_RAFT_REMOVAL_GRACE", "--raft-removal-grace", "60"),
    /** The name of this controller's cluster. It must be a valid label value. */
    CLUSTER_NAME("cluster.name", "HIGHLANDER_CLUSTER_NAME", "--cluster-name", "default"),
    /** What happens to the workloads of an unreachable cluster: {@code wait} or {@code replace}. */
    CLUSTER_LOSS_POLICY("cluster.lossPolicy", "HIGHLANDER_CLUSTER_LOSS_POLICY", "", "wait"),
    /** How long a cluster may be unreachable before {@code replace} applies; seconds or a duration. */
    CLUSTER_LOSS_TIMEOUT("cluster.lossTimeout", "HIGHLANDER_CLUSTER_LOSS_TIMEOUT", "", "2m"),
    /** The image that supplies the guard's agent and gate. Without it, the controller's own image. */
    GUARD_IMAGE("cluster.guardImage", "HIGHLANDER_GUARD_IMAGE", "", ""),
    /** Whether guarded workloads also hold a lease in the store, against copies in other clusters. */
    GUARD_ACROSS_CLUSTERS("cluster.guardAcrossClusters", "HIGHLANDER_GUARD_ACROSS_CLUSTERS", "",
            "true if cluster.lossPolicy is replace"),
    /** Whether every workload that can be guarded is, unless it has {@code guard.enabled: false}. Turning it on or off replaces their pods. */
    GUARD_DEFAULT("guard.default", "HIGHLANDER_GUARD_DEFAULT", "", "false"),
    /** Whether an exclusive disk is taken from a lost node as soon as the lease has expired. Otherwise Kubernetes detaches it after six minutes. */
    GUARD_MOVE_VOLUMES("guard.moveVolumes", "HIGHLANDER_GUARD_MOVE_VOLUMES", "", "true"),
    /** Further CSI drivers that cut a node off when they detach a volume. The common cloud disks are known, and need not be listed. */
    GUARD_FENCING_DRIVERS("guard.fencingDrivers", "HIGHLANDER_GUARD_FENCING_DRIVERS", "", ""),
    /** The CPU architectures of the guard's image, such as {@code amd64,arm64}. Guarded pods run only on such nodes. */
    GUARD_ARCHITECTURES("guard.architectures", "HIGHLANDER_GUARD_ARCHITECTURES", "",
            "those that the guard's image was built for, if they are known"),
    /** The only registries that are asked for the entry point of a guarded workload without a command. */
    GUARD_REGISTRIES("guard.registries", "HIGHLANDER_GUARD_REGISTRIES", "", ""),
    /** Their credentials, in the format of Docker's {@code config.json}. */
    GUARD_REGISTRY_AUTH_FILE("guard.registryAuthFile", "HIGHLANDER_GUARD_REGISTRY_AUTH_FILE", "", ""),
    /** Their CA certificates (PEM), which are trusted besides the JDK's. */
    GUARD_REGISTRY_CA_FILE("guard.registryCAFile", "HIGHLANDER_GUARD_REGISTRY_CA_FILE", "", ""),
    /** What is asked in a registry's place, as {@code docker.io=mirror.example.com/hub}. */
    GUARD_REGISTRY_MIRRORS("guard.registryMirrors", "HIGHLANDER_GUARD_REGISTRY_MIRRORS", "", ""),
    /** The registries and mirrors that may be asked without TLS. */
    GUARD_PLAIN_HTTP_REGISTRIES("guard.plainHttpRegistries", "HIGHLANDER_GUARD_PLAIN_HTTP_REGISTRIES", "", ""),
    /** The kubeconfig file. Without it: {@code $KUBECONFIG}, then {@code ~/.kube/config}, then the pod's service account. */
    KUBECONFIG("cluster.kubeconfig", "HIGHLANDER_KUBECONFIG", "--kubeconfig", ""),
    /** {@code debug}, {@code info}, {@code warn} or {@code error}. */
    LOG_LEVEL("", "HIGHLANDER_LOG_LEVEL", "--log-level", "warn"),
    /** {@code text} or {@code json}. */
    LOG_FORMAT("", "HIGHLANDER_LOG_FORMAT", "", "text"),
    /** The TTL of the leader's lease; seconds or a duration. Below 15 s, it also shortens the leases of the embedded scheduler and controller manager, to no less than 5 s. With {@code raft} the default is 1. */
    LEADER_LOCK_TTL("", "HIGHLANDER_LEADER_LOCK_TTL", "", "15"),
    /** How often the leader renews; seconds or a duration. At most a third of the TTL. */
    LEADER_RENEW_INTERVAL("", "HIGHLANDER_LEADER_RENEW_INTERVAL", "", "5"),
    /** The port that serves metrics. */
    METRICS_PORT("", "HIGHLANDER_METRICS_PORT", "", "the console's port"),
    /** The path that serves metrics. */
    METRICS_PATH("", "HIGHLANDER_METRICS_PATH", "", "/metrics");

    private final String key;
    private final String variable;
    private final String flag;
    private final String byDefault;

    Setting(String key, String variable, String flag, String byDefault) {
        this.key = key;
        this.variable = variable;
        this.flag = flag;
        this.byDefault = byDefault;
    }

    /** Returns the setting's path in the config file, or an empty string if it cannot be set there. */
    public String key() {
        return key;
    }

    /** Returns its environment variable. */
    public String variable() {
        return variable;
    }

    /** Returns its flag with both dashes, or empty if there is none. */
    public String flag() {
        return flag;
    }

    /** Returns the default value as the documentation describes it. */
    public String byDefault() {
        return byDefault;
    }

    /** Returns whether the value is a secret, which messages must not show. */
    boolean secret() {
        return this == REDIS_PASSWORD || this == REDIS_SENTINEL_PASSWORD || this == REDIS_URI || this == DATABASE_URL;
    }

    static Optional<Setting> ofKey(String key) {
        return Arrays.stream(values()).filter(setting -> setting.key.equals(key)).findFirst();
    }
}
