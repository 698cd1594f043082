package dev.highlander.app.connect.stores;

import dev.highlander.app.cli.ConfigOptions;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The command-line options for the lease store and the cluster. */
public final class StorageOptions {
    @Option(names = "--storage-type", paramLabel = "TYPE", description = "The lease store: redis, db, raft, lease or memory. Default: redis.")
    @Nullable
    String type;

    @Option(names = "--redis-addr", paramLabel = "HOST:PORT", description = "The address of Redis. Default: localhost:6379.")
    @Nullable
    String redisAddress;

    @Option(names = "--redis-uri", paramLabel = "URI", description = "Redis by Sentinel, as a cluster, or with TLS: redis-sentinel://, redis-cluster://, rediss://. Overrides --redis-addr.")
    @Nullable
    String redisUri;

    @Option(names = "--redis-password", paramLabel = "TEXT", description = "The Redis password. Prefer HIGHLANDER_REDIS_PASSWORD, because other users can see command lines.")
    @Nullable
    String redisPassword;

    @Option(names = "--redis-db", paramLabel = "NUMBER", description = "The number of the database in Redis. Default: 0.")
    @Nullable
    String redisDatabase;

    @Option(names = "--database-url", paramLabel = "URL", description = "The database: postgres://user:password@host:5432/name?sslmode=require, or mysql://… for MySQL and MariaDB.")
    @Nullable
    String databaseUrl;

    @Option(names = "--raft-members", paramLabel = "ID=HOST:PORT,…", description = "The Raft members, including this one (--id); or dns:SERVICE:PORT for the pods of a headless service.")
    @Nullable
    String raftMembers;

    @Option(names = "--raft-bind", paramLabel = "ADDRESS", description = "Raft's listen address. Default: all addresses.")
    @Nullable
    String raftBind;

    @Option(names = "--raft-data-dir", paramLabel = "DIR", description = "The directory of the Raft log. Default: in memory.")
    @Nullable
    String raftDataDir;

    @Option(names = "--raft-tls-dir", paramLabel = "DIR", description = "The directory with the mTLS files ca.crt, tls.crt and tls.key.")
    @Nullable
    String raftTlsDir;

    @Option(names = "--raft-insecure", paramLabel = "BOOLEAN", arity = "0..1", fallbackValue = "true", description = "Run Raft without TLS and without authentication.")
    @Nullable
    String raftInsecure;

    @Option(names = "--raft-expected", paramLabel = "NUMBER", description = "How many pods DNS must list before a new group is bootstrapped. Default: 3.")
    @Nullable
    String raftExpected;

    @Option(names = "--raft-removal-grace", paramLabel = "SECONDS", description = "How long a pod stays a member after DNS has stopped listing it. Default: 60.")
    @Nullable
    String raftRemovalGrace;

    @Option(names = "--kubeconfig", paramLabel = "FILE", description = "Path to the kubeconfig file. Default: KUBECONFIG, ~/.kube/config, or the service account of the pod.")
    @Nullable
    String kubeconfig;

    @Option(names = "--context", paramLabel = "NAME", description = "The kubeconfig's context. Default: the current one.")
    @Nullable
    String context;

    /** With no option set. */
    public StorageOptions() {}

    /** The context that was chosen; it is no setting of the configuration. */
    public Optional<String> context() {
        return Optional.ofNullable(context);
    }

    /** The options that are set, by flag. */
    public Map<String, String> given() {
        Map<String, String> flags = new LinkedHashMap<>();
        ConfigOptions.put(flags, "--storage-type", type);
        ConfigOptions.put(flags, "--redis-addr", redisAddress);
        ConfigOptions.put(flags, "--redis-uri", redisUri);
        ConfigOptions.put(flags, "--redis-password", redisPassword);
        ConfigOptions.put(flags, "--redis-db", redisDatabase);
        ConfigOptions.put(flags, "--database-url", databaseUrl);
        ConfigOptions.put(flags, "--raft-members", raftMembers);
        ConfigOptions.put(flags, "--raft-bind", raftBind);
        ConfigOptions.put(flags, "--raft-data-dir", raftDataDir);
        ConfigOptions.put(flags, "--raft-tls-dir", raftTlsDir);
        ConfigOptions.put(flags, "--raft-insecure", raftInsecure);
        ConfigOptions.put(flags, "--raft-expected", raftExpected);
        ConfigOptions.put(flags, "--raft-removal-grace", raftRemovalGrace);
        ConfigOptions.put(flags, "--kubeconfig", kubeconfig);
        return flags;
    }
}
