package dev.highlander.testkit;

import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;

/** The in-JVM transport. It has no connection to cut, but watches time out within an hour. */
final class LocalTransport implements Transport {
    private final ManualTime time = new ManualTime();
    private final TestCluster cluster = TestCluster.start(TestCluster.Options.defaults().in(time));

    @Override
    public TestCluster cluster() {
        return cluster;
    }

    @Override
    public KubernetesClient client() {
        return cluster.client();
    }

    @Override
    public void cut() {
        time.advance(Duration.ofHours(1));
    }

    @Override
    public void sever() {
        // There is no network to partition.
    }

    @Override
    public void heal() {
        cut();
    }

    @Override
    public void close() {
        cluster.close();
    }
}
