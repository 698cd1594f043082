package dev.highlander.ownership.redis;

import dev.highlander.ownership.time.TimeSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects a Sentinel failover by subscribing to {@code +switch-master}.
 *
 * <p>The connection to the old primary does not show a failover, because that server accepts writes until the sentinels
 * reach it, which may never happen. This class subscribes to every sentinel, because each learns of the failover at a
 * different time, and a new connection may ask any of them.
 */
final class SentinelWatch {
    private static final Logger log = LoggerFactory.getLogger(SentinelWatch.class);

    private final String where;
    private final String master;
    private final Runnable switched;
    private final List<Subscriber> sentinels;
    private final AtomicBoolean everSubscribed = new AtomicBoolean();

    /**
     * Creates a watch, which does nothing if the address has no sentinels.
     *
     * @param switched run when the primary has changed, or may have; must not block
     */
    SentinelWatch(Servers servers, RedisLeaseStoreConfig config, TimeSource time, Runnable switched) {
        this.where = "redis '" + config.address() + "'";
        this.master = String.valueOf(config.address().master());
        this.switched = switched;
        this.sentinels = config.address().kind() == RedisAddress.Kind.SENTINEL && servers instanceof OneServer one
                ? config.address().hosts().stream()
                        .map(host -> new Subscriber("sentinel '" + host + "'",
                                () -> one.connectForMessages(Connecting.sentinel(config, host)), "+switch-master",
                                new Announcements(), time))
                        .toList()
                : List.of();
    }

    void open() {
        sentinels.forEach(Subscriber::open);
    }

    /** Completes when the connections are gone. Idempotent. */
    CompletionStage<Void> close() {
        return CompletableFuture.allOf(sentinels.stream().map(sentinel -> sentinel.close().toCompletableFuture())
                .toArray(CompletableFuture[]::new));
    }

    private final class Announcements implements Subscriber.Listener {
        /** The text is {@code <master> <old ip> <old port> <new ip> <new port>}. */
        @Override
        public void message(String text) {
            if (text.startsWith(master + " ")) {
                log.info("store={} event=switch-master announced='{}'", where, text);
                switched.run();
            }
        }

        @Override
        public void subscribed() {
            // While no sentinel was heard, a switch may have been missed.
            if (everSubscribed.getAndSet(true) && sentinels.stream().filter(Subscriber::isSubscribed).count() == 1) {
                switched.run();
            }
        }
    }
}
