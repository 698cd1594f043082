package dev.highlander.bench.cluster;

import dev.highlander.bench.api.Target;
import dev.highlander.bench.load.LoadException;
import dev.highlander.bench.load.Occurrences;
import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Waits for a cluster to reach a state. */
final class Waits {
    static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration POLL = Duration.ofMillis(100);

    private Waits() {}

    /** Waits until this many nodes are registered and none has the not-ready taint. */
    static void forNodes(Target target, int count) throws LoadException, InterruptedException {
        long begin = target.time().nanos();
        while (true) {
            Occurrences nodes = new Occurrences("\"kubeletVersion\"", _ -> {});
            Occurrences unready = new Occurrences("\"node.kubernetes.io/not-ready\"", _ -> {});
            target.demand((bytes, offset, length) -> {
                nodes.accept(bytes, offset, length);
                unready.accept(bytes, offset, length);
            }, "GET", "/api/v1/nodes");
            if (nodes.count() >= count && unready.count() == 0) {
                return;
            }
            if (target.time().since(begin).compareTo(TIMEOUT) > 0) {
                throw new LoadException("%s of %s nodes are registered, %s of them not ready, after %s s".formatted(
                        nodes.count(), count, unready.count(), TIMEOUT.toSeconds()), null);
            }
            pause(target.time(), POLL);
        }
    }

    /** Waits until a collection is empty. */
    static void untilEmpty(Target target, String collection) throws LoadException, InterruptedException {
        long begin = target.time().nanos();
        while (true) {
            Occurrences objects = new Occurrences("\"creationTimestamp\"", _ -> {});
            target.demand(objects, "GET", collection);
            if (objects.count() == 0) {
                return;
            }
            if (target.time().since(begin).compareTo(TIMEOUT) > 0) {
                throw new LoadException("%s still has %s objects after %s s".formatted(collection, objects.count(),
                        TIMEOUT.toSeconds()), null);
            }
            pause(target.time(), POLL);
        }
    }

    static void pause(TimeSource time, Duration duration) throws InterruptedException {
        CountDownLatch passed = new CountDownLatch(1);
        time.after(duration, passed::countDown);
        if (!passed.await(duration.plus(TIMEOUT).toSeconds(), TimeUnit.SECONDS)) {
            throw new IllegalStateException("the timer did not fire");
        }
    }
}
