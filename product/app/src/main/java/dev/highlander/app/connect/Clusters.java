package dev.highlander.app.connect;

import dev.highlander.app.cli.Supervised;
import dev.highlander.app.cli.UserError;
import dev.highlander.ownership.ElectorConfig;
import dev.highlander.reconcile.connection.KubeconfigException;
import dev.highlander.reconcile.connection.Kubeconfigs;
import dev.highlander.resources.config.HighlanderConfig;
import io.fabric8.kubernetes.api.model.NamedContext;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.net.ConnectException;
import java.net.http.HttpTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates Kubernetes clients from a configuration. */
public final class Clusters {
    private static final Logger LOG = LoggerFactory.getLogger(Clusters.class);
    private static final int REQUEST_MILLIS = 10_000;
    private static final int MAX_TRIES = 3;
    private static final int TOO_MANY_REQUESTS = 429;
    private static final Path SERVICE_ACCOUNT = Path.of("/var/run/secrets/kubernetes.io/serviceaccount/token");

    private Clusters() {}

    /**
     * Creates a client and checks the connection.
     *
     * @param cluster its kubeconfig, or none for KUBECONFIG, ~/.kube/config or the service account of the pod
     * @param lease within which a dead connection is noticed
     * @throws UserError if no cluster is configured, or it does not respond
     */
    public static KubernetesClient connect(HighlanderConfig.Cluster cluster, Duration lease) {
        return connect(cluster, Optional.empty(), lease);
    }

    /**
     * Creates a client and checks the connection.
     *
     * @param kubeconfig the file; empty for KUBECONFIG, ~/.kube/config or the service account of the pod
     * @param context empty for the kubeconfig's current one
     * @throws UserError if no cluster is configured, or it does not respond
     */
    public static KubernetesClient connect(HighlanderConfig.Cluster cluster, Optional<String> context) {
        return connect(cluster, context, ElectorConfig.DEFAULT_TTL);
    }

    public static KubernetesClient connect(HighlanderConfig.Cluster cluster, Optional<String> context, Duration lease) {
        KubernetesClient client = connect(cluster.kubeconfig(), context, lease);
        // The Go controller picks the kubeconfig's cluster by this name.
        Config config = client.getConfiguration();
        NamedContext current = config.getCurrentContext();
        if (context.isEmpty() && current != null && !cluster.name().equals(current.getContext().getCluster())
                && config.getContexts()
                        .stream().anyMatch(other -> other.getContext() != null
                                && cluster.name().equals(other.getContext().getCluster()))) {
            LOG.warn("cluster.name={} does not select that cluster of the kubeconfig; its current context {} is used",
                    cluster.name(), current.getName());
        }
        return client;
    }

    /**
     * Creates a client and checks the connection.
     *
     * @param kubeconfig the file; empty for KUBECONFIG, ~/.kube/config or the service account of the pod
     * @param context empty for the kubeconfig's current one
     * @throws UserError if no cluster is configured, or it does not respond
     */
    public static KubernetesClient connect(Optional<Path> kubeconfig, Optional<String> context) {
        return connect(kubeconfig, context, ElectorConfig.DEFAULT_TTL);
    }

    /**
     * A client for a command that takes {@code --kubeconfig} and {@code --context}. No request is made.
     *
     * @throws UserError if the kubeconfig cannot be used
     */
    public static KubernetesClient open(Optional<Path> kubeconfig, Optional<String> context) {
        return KubernetesClients.open(config(kubeconfig, context, "--kubeconfig"));
    }

    private static KubernetesClient connect(Optional<Path> kubeconfig, Optional<String> context, Duration lease) {
        KubernetesClient client = KubernetesClients.open(config(kubeconfig, context, "cluster.kubeconfig"), lease);
        for (int tries = 1;; tries++) {
            try {
                client.getKubernetesVersion();
                return client;
            } catch (KubernetesClientException e) {
                if (e.getCode() == TOO_MANY_REQUESTS) {
                    return client; // the API server is reachable, only busy
                }
                // The first handshake of a JVM takes seconds of processor time, which a busy machine may not have.
                if (Supervised.waits() || (tries < MAX_TRIES && isSlow(e))) {
                    continue;
                }
                client.close();
                throw new UserError("the cluster at " + client.getMasterUrl() + " does not answer: " + reason(e)
                        + "; check cluster.kubeconfig, or --kubeconfig");
            }
        }
    }

    /** The namespace of this process's pod, if the client uses that pod's service account. */
    public static Optional<String> podNamespace(KubernetesClient client) {
        Config config = client.getConfiguration();
        boolean inCluster = config.getCurrentContext() == null && config.getAutoOAuthToken() != null
                && Files.isReadable(SERVICE_ACCOUNT);
        return inCluster ? Optional.ofNullable(client.getNamespace()) : Optional.empty();
    }

    private static Config config(Optional<Path> kubeconfig, Optional<String> context, String setting) {
        try {
            return withTimeouts(context.map(name -> Kubeconfigs.ofContext(kubeconfig, name))
                    .or(() -> kubeconfig.map(Kubeconfigs::read)).orElseGet(Clusters::ambient));
        } catch (KubeconfigException e) {
            throw new UserError((kubeconfig.isPresent() ? setting : ambientSource()) + ": " + e.getMessage());
        }
    }

    private static Config withTimeouts(Config config) {
        return new ConfigBuilder(config).withRequestTimeout(REQUEST_MILLIS).withConnectionTimeout(REQUEST_MILLIS)
                // Each reconciliation loop retries its own failed writes, from fresh state.
                .withRequestRetryBackoffLimit(0).build();
    }

    /** As kubectl finds it: the files of KUBECONFIG merged, else ~/.kube/config, else the service account of the pod. */
    private static Config ambient() {
        Config config = Kubeconfigs.ambient();
        if (config.getCurrentContext() == null && !Files.isReadable(SERVICE_ACCOUNT)) {
            throw new UserError("no cluster: " + ambientSource()
                    + " has no current context and this is not a pod with a service "
                    + "account; choose a cluster with --kubeconfig FILE, cluster.kubeconfig or KUBECONFIG");
        }
        return config;
    }

    private static String ambientSource() {
        String listed = System.getenv().getOrDefault("KUBECONFIG", "");
        return listed.isEmpty() ? "~/.kube/config" : "KUBECONFIG `" + listed + "`";
    }

    static boolean isSlow(KubernetesClientException failure) {
        Throwable cause = failure;
        while (cause != null && !(cause instanceof HttpTimeoutException || cause instanceof TimeoutException)) {
            cause = cause.getCause();
        }
        return cause != null;
    }

    private static String reason(KubernetesClientException failure) {
        Throwable cause = failure;
        while (cause.getCause() != null) {
            cause = cause.getCause();
            if (cause instanceof ConnectException && cause.getMessage() == null) {
                return "cannot connect (is the cluster, or `highlander up`, running?)";
            }
        }
        return cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage();
    }
}
