package dev.highlander.testkit;

import dev.highlander.ownership.time.TimeSource;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.InstantSource;

/** Implemented by {@code highlander-testkit-controllers} and found by {@link java.util.ServiceLoader}; tests call {@link TestCluster#withControllers}. */
public interface ClusterControllers {
    /**
     * Starts controllers, scheduler and simulated nodes, and waits until they are ready.
     *
     * @return stops them
     */
    AutoCloseable start(KubernetesClient admin, int nodes, TimeSource time, InstantSource clock);
}
