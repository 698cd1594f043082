package dev.highlander.server.up;

import dev.highlander.app.cli.Output;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Load that {@code up --train} puts on its cluster while the JVM records a start-up cache. Implementations are found by
 * {@link java.util.ServiceLoader}; without one, the cache covers only the start.
 */
public interface TrainingLoad {
    /**
     * Puts a throw-away cluster under load.
     *
     * @param nodes a client with the permissions of simulated nodes; the caller closes it
     * @param kubeletVersion the version that simulated nodes report
     * @throws IOException if the load fails
     */
    void run(Path kubeconfig, KubernetesClient nodes, String kubeletVersion, Output output)
            throws IOException, InterruptedException;
}
