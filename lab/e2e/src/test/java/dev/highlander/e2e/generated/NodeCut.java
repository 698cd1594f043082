package dev.highlander.e2e.generated;

import java.time.Duration;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The node cuts of a campaign. A cut hits every running case, so it waits until each worker has either reached a cut in its case or has no more
 * cases. No case thus gets a fault that its seed does not have.
 */
final class NodeCut {
    /** {@code scripts/e2e} chooses it for the whole campaign. */
    static final String NODE = System.getProperty("e2e.cut", "node-2");
    /** Longer than Kubernetes takes to mark the node unreachable, and than every limit of {@link OutageLimit} for a cut. */
    static final Duration LENGTH = Duration.ofSeconds(75);

    private final Testbed testbed;
    private final Phaser workers;
    private final AtomicBoolean requested = new AtomicBoolean();
    private volatile @Nullable Throwable failure;

    NodeCut(Testbed testbed, int workerCount) {
        this.testbed = testbed;
        workers = new Phaser(workerCount) {
            @Override
            protected boolean onAdvance(int phase, int parties) {
                if (requested.getAndSet(false)) {
                    cutAndReconnect();
                }
                return parties == 0;
            }
        };
    }

    /** Returns when the node has been cut off and is ready again. */
    void join() {
        requested.set(true);
        workers.arriveAndAwaitAdvance();
        if (failure != null) {
            throw new IllegalStateException("cannot cut off and reconnect " + NODE, failure);
        }
    }

    /** Called by each worker after its last case. */
    void leave() {
        workers.arriveAndDeregister();
    }

    /** Throws nothing, as that would leave the other workers waiting. */
    private void cutAndReconnect() {
        System.out.printf("cutting off %s for %d s%n", NODE, LENGTH.toSeconds());
        try {
            testbed.cut(NODE);
            try {
                Thread.sleep(LENGTH);
            } finally {
                testbed.reconnect(NODE);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            failure = e;
        } catch (RuntimeException | AssertionError e) {
            failure = e;
        }
    }
}
