package dev.highlander.app.connect;

import dev.highlander.app.cli.KubectlPlugin;
import dev.highlander.app.cli.Supervised;
import dev.highlander.app.cli.UserError;
import dev.highlander.reconcile.connection.KubeconfigException;
import dev.highlander.reconcile.connection.Kubeconfigs;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options for connecting to an API server. */
public final class ConnectionOptions {
    /** Disables client-side limits, and leaves rate limiting to the API server. */
    private static final int UNLIMITED = 1_000_000;
    private static final int REQUEST_MILLIS = 70_000;
    private static final Path SERVICE_ACCOUNT_TOKEN = Path.of("/var/run/secrets/kubernetes.io/serviceaccount/token");

    @Option(names = "--kubeconfig", paramLabel = "FILE", description = "Path to this component's kubeconfig file (see highlander kubeconfig). Default: the pod's service account; a node always needs a file.")
    @Nullable
    public Path kubeconfig;

    @Option(names = "--context", paramLabel = "NAME", description = "The kubeconfig's context. Default: the current one.")
    @Nullable
    String context;

    /** The client configuration from the kubeconfig, or else from the pod's service account. */
    public Config config() {
        return new ConfigBuilder(read())
                .withRequestRetryBackoffLimit(0).withRequestTimeout(REQUEST_MILLIS)
                .withMaxConcurrentRequests(UNLIMITED).withMaxConcurrentRequestsPerHost(UNLIMITED).build();
    }

    private static Config inCluster() {
        if (!KubectlPlugin.isActive() && !Files.isReadable(SERVICE_ACCOUNT_TOKEN)) {
            throw new UserError(
                    "--kubeconfig is missing, and this is not a pod with a service account; pass --kubeconfig FILE");
        }
        return Kubeconfigs.ambient();
    }

    private Config read() {
        try {
            if (context != null) {
                return Kubeconfigs.ofContext(Optional.ofNullable(kubeconfig), context);
            }
            return kubeconfig == null ? inCluster() : Kubeconfigs.read(kubeconfig);
        } catch (KubeconfigException e) {
            throw new UserError("--kubeconfig: " + e.getMessage());
        }
    }

    /** A client that is known to reach the API server; the caller closes it. */
    public static KubernetesClient connect(Config config) {
        KubernetesClient client = KubernetesClients.open(config);
        while (true) {
            try {
                client.getKubernetesVersion();
                return client;
            } catch (KubernetesClientException e) {
                if (Supervised.waits()) {
                    continue;
                }
                client.close();
                throw new UserError("the API server at " + config.getMasterUrl() + " does not answer: " + e.getMessage()
                        + "; check that it is running, and that --kubeconfig belongs to this cluster");
            }
        }
    }
}
