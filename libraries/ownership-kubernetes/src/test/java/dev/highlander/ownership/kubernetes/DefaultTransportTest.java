package dev.highlander.ownership.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.ownership.LeaseName;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The transport that an application gets from this module's pom. */
@Tag("integration")
class DefaultTransportTest {
    @Test
    void requestsCompleteWhileTheCommonPoolIsBusy() throws Exception {
        int workers = ForkJoinPool.getCommonPoolParallelism();
        CountDownLatch busy = new CountDownLatch(workers);
        Semaphore finish = new Semaphore(0);
        try (World world = new World()) {
            KubernetesLeaseStore store = world.keep(new KubernetesLeaseStore(world.client(world.network()),
                    KubernetesLeaseOptions.in(World.NAMESPACE).withRequestTimeout(Duration.ofSeconds(30)), world.time(),
                    InstantSource.system()));
            try {
                for (int i = 0; i < workers; i++) {
                    ForkJoinPool.commonPool().execute(() -> {
                        busy.countDown();
                        finish.acquireUninterruptibly();
                    });
                }
                busy.await();

                assertThat(World.granted(World.acquire(store, LeaseName.of("indexer"), "ann#1", Duration.ofMinutes(2))))
                        .isOne();
            } finally {
                finish.release(workers);
            }
        }
    }
}
