package dev.highlander.app.up;

import dev.highlander.app.lifecycle.Output;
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
     * @param nodes a client with the rights of simulated nodes; the caller closes it
     * @param kubeletVersion what simulated nodes report
     * @throws IOException if the cluster does not do what is asked of it
     */
    void run(Path kubeconfig, KubernetesClient nodes, String kubeletVersion, Output output)
            throws IOException, InterruptedException;
}
