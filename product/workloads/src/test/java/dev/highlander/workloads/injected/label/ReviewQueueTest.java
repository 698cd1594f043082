package dev.highlander.workloads.injected.label;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ReviewQueueTest {
    private final ReviewQueue queue = new ReviewQueue(Duration.ZERO);

    @Test
    void neitherANamespaceNorACallerTakesAllPermits() {
        during(ReviewQueue.PER_NAMESPACE, "busy", () -> {
            assertThat(queue.run("caller", "busy", () -> true)).isEmpty();
            during(ReviewQueue.PER_CALLER - ReviewQueue.PER_NAMESPACE, "second", () -> {
                assertThat(queue.run("caller", "third", () -> true)).isEmpty();
                assertThat(queue.run("API server", "busy", () -> true)).isPresent();
            });
        });
        assertThat(queue.run("caller", "busy", () -> true)).isPresent();
    }

    /** Runs a check while so many reviews are in flight. */
    private void during(int reviews, String namespace, Runnable check) {
        if (reviews == 0) {
            check.run();
            return;
        }
        assertThat(queue.run("caller", namespace, () -> {
            during(reviews - 1, namespace, check);
            return true;
        })).isPresent();
    }
}
