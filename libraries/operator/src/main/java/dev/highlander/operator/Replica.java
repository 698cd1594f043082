package dev.highlander.operator;

import dev.highlander.reconcile.connection.Kubeconfigs;
import dev.highlander.sharding.worker.Identity;
import io.fabric8.kubernetes.client.Config;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;

/**
 * The identity and connection settings of one replica of a sharded operator. Most operators use {@link #of(String)}.
 *
 * @param connection the client configuration for the API server
 * @param identity its ShardConfig and its own name
 * @param shutdownTimeout how long a replica that is shutting down waits for others to take its objects over. A
 *            {@link ShardedReconciler} then waits up to {@code processor.timeout} for reconciliations in flight. Keep
 *            the sum below the pod's grace period.
 */
public record Replica(Config connection, Identity identity, Duration shutdownTimeout) {
    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final int RANDOM_LETTERS = 8;

    /**
     * Returns the default settings for this process. It connects as kubectl does, with a kubeconfig or the pod's
     * service account. In a pod it has the pod's name; set {@code POD_UID} from {@code metadata.uid} so that a
     * restarted container can resume at once. Elsewhere each process gets a new name.
     *
     * @param config the name of the ShardConfig through which the replicas find each other, in the connection's
     *     namespace; created if it is missing
     */
    public static Replica of(String config) {
        return of(config, Kubeconfigs.ambient());
    }

    /** Like {@link #of(String)}, but uses the given connection settings. */
    public static Replica of(String config, Config connection) {
        return of(config, connection, System.getenv());
    }

    static Replica of(String config, Config connection, Map<String, String> variables) {
        boolean pod = variables.containsKey("KUBERNETES_SERVICE_HOST");
        String own = config + "-" + UUID.randomUUID().toString().substring(0, RANDOM_LETTERS);
        String name = variables.getOrDefault("POD_NAME", pod ? variables.getOrDefault("HOSTNAME", own) : own);
        String namespace = variables.getOrDefault("POD_NAMESPACE",
                Objects.requireNonNullElse(connection.getNamespace(), "default"));
        return new Replica(connection,
                new Identity(namespace, config, name, variables.getOrDefault("POD_UID", ""), ""), PATIENCE);
    }

    /** Returns a copy with another {@link #shutdownTimeout}. */
    public Replica withShutdownTimeout(Duration timeout) {
        return new Replica(connection, identity, timeout);
    }

    /** Returns a copy with another name, which must be unique and stay the same across restarts. */
    public Replica named(String name) {
        return new Replica(connection,
                new Identity(identity.namespace(), identity.config(), name, identity.podUid(), identity.zone()),
                shutdownTimeout);
    }
}
