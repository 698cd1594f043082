package dev.highlander.bench.shards.faults;

import dev.highlander.ownership.time.SystemTime;
import dev.highlander.sharding.manager.ManagerListener;
import dev.highlander.sharding.manager.ManagerSettings;
import dev.highlander.sharding.manager.ShardManager;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.io.File;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/**
 * The main class of a shard manager without leader election, so that a replaced manager does not know that it was
 * replaced. Its argument is a kubeconfig.
 */
public final class ManagerProgram {
    private ManagerProgram() {}

    /** Runs until it is killed. */
    public static void main(String[] arguments) throws InterruptedException {
        Config config = new ConfigBuilder(Config.fromKubeconfig(new File(arguments[0])))
                .withRequestRetryBackoffLimit(0).build();
        ManagerSettings settings = new ManagerSettings("none", List.of(), Duration.ofMillis(500));
        try (SystemTime time = new SystemTime("manager-timer");
                KubernetesClient client = new KubernetesClientBuilder().withConfig(config).build();
                ShardManager _ = ShardManager.start(client, settings, ManagerListener.NONE, time,
                        InstantSource.system())) {
            new CountDownLatch(1).await();
        }
    }
}
