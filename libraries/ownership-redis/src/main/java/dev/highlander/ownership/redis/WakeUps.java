package dev.highlander.ownership.redis;

import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.time.TimeSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notifies waiting candidates when a lease is released, through Redis pub/sub.
 *
 * <p>All leases share one channel, and each message lists the leases that one script call has freed. With a channel for
 * each lease, a process that waits for ten thousand leases would have to subscribe ten thousand times after each
 * reconnect. Ignoring an irrelevant name costs only a hash lookup.
 *
 * <p>Redis does not replay missed messages, so all candidates are notified once after a reconnect.
 */
final class WakeUps {
    private static final Logger log = LoggerFactory.getLogger(WakeUps.class);

    private final String channel;
    private final Subscriber subscriber;
    private final AtomicBoolean opened = new AtomicBoolean();
    private final Map<LeaseName, Set<Watcher>> watchers = new ConcurrentHashMap<>();

    WakeUps(Servers servers, String channel, String where, TimeSource time) {
        this.channel = channel;
        subscriber = new Subscriber(where + " for wake-ups", servers::connectForMessages, channel,
                new Subscriber.Listener() {
                    @Override
                    public void message(String names) {
                        told(names);
                    }

                    @Override
                    public void subscribed() {
                        watchers.keySet().forEach(WakeUps.this::wake);
                    }
                }, time);
    }

    /** Whether wake-ups come at present. */
    boolean isSubscribed() {
        open();
        return subscriber.isSubscribed();
    }

    /** Connects again, because another server has become the primary. */
    void reconnect() {
        subscriber.reconnect();
    }

    LeaseStore.Subscription changes(Collection<LeaseName> leases, Consumer<LeaseName> listener) {
        Watcher watcher = new Watcher(listener);
        List<LeaseName> watched = List.copyOf(leases);
        for (LeaseName lease : watched) {
            // Inside the map's own step, so that an emptied set can't be dropped under our hands.
            watchers.compute(lease, (ignored, set) -> {
                Set<Watcher> all = set == null ? new CopyOnWriteArraySet<>() : set;
                all.add(watcher);
                return all;
            });
        }
        open();
        return () -> {
            watcher.ended = true;
            watched.forEach(lease -> watchers.computeIfPresent(lease, (ignored, set) -> {
                set.remove(watcher);
                return set.isEmpty() ? null : set;
            }));
        };
    }

    /** Ends everything; completes when the connection is gone. Idempotent. */
    CompletionStage<Void> close() {
        opened.set(true);
        watchers.clear();
        return subscriber.close();
    }

    /** At first use: a process that only takes locks would otherwise be sent each of its own releases. */
    private void open() {
        if (!opened.getAndSet(true)) {
            subscriber.open();
        }
    }

    private void told(String names) {
        for (String name : names.split(" ", -1)) {
            try {
                wake(LeaseName.of(name));
            } catch (IllegalArgumentException e) {
                log.debug("channel={} event=unreadable message='{}'", channel, names, e);
            }
        }
    }

    private void wake(LeaseName lease) {
        for (Watcher watcher : watchers.getOrDefault(lease, Set.of())) {
            if (watcher.ended) {
                continue;
            }
            try {
                watcher.listener.accept(lease);
            } catch (RuntimeException e) {
                log.warn("lease={} event=listener-failed", lease, e);
            }
        }
    }

    /** One subscription. It is compared by identity, so the same listener can subscribe twice. */
    private static final class Watcher {
        final Consumer<LeaseName> listener;
        volatile boolean ended;

        Watcher(Consumer<LeaseName> listener) {
            this.listener = listener;
        }
    }
}
