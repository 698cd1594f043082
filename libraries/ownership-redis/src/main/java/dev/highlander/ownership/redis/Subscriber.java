package dev.highlander.ownership.redis;

import dev.highlander.ownership.time.TimeSource;
import io.lettuce.core.RedisChannelHandler;
import io.lettuce.core.RedisConnectionStateListener;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a subscription to one pub/sub channel, on a dedicated connection. Messages that are published while it is
 * disconnected are lost.
 */
final class Subscriber {
    private static final Logger log = LoggerFactory.getLogger(Subscriber.class);
    /** How often the connection is pinged. */
    private static final Duration HEARTBEAT = Duration.ofSeconds(3);

    /** Called on Lettuce's threads; must not block. */
    interface Listener {
        void message(String text);

        /** The subscription has begun, for the first time or after a gap. */
        void subscribed();
    }

    private final String what;
    private final String channel;
    private final Listener listener;
    private final TimeSource time;
    private final Link<StatefulRedisPubSubConnection<String, String>> link;

    private volatile boolean subscribed;
    private volatile boolean refusalLogged;
    private volatile boolean closed;
    private volatile TimeSource.Cancellable heartbeat = () -> {};

    /**
     * Creates a subscriber, which connects when {@link #open} is called.
     *
     * @param what the connection's purpose and address, for messages
     */
    Subscriber(String what, Supplier<CompletionStage<StatefulRedisPubSubConnection<String, String>>> connector,
            String channel, Listener listener, TimeSource time) {
        this.what = what;
        this.channel = channel;
        this.listener = listener;
        this.time = time;
        link = new Link<>(what, connector, this::opened, time, Connecting.backoff(), log);
    }

    void open() {
        link.open();
        heartbeat = time.after(HEARTBEAT, this::beat);
    }

    boolean isSubscribed() {
        return subscribed;
    }

    /** Connects again, because another server has become the right one. */
    void reconnect() {
        link.reconnect();
    }

    /** Completes when the connection is gone. Idempotent. */
    CompletionStage<Void> close() {
        closed = true;
        subscribed = false;
        heartbeat.cancel();
        return link.close();
    }

    private void opened(StatefulRedisPubSubConnection<String, String> connection) {
        connection.addListener(new RedisPubSubAdapter<String, String>() {
            @Override
            public void message(String from, String text) {
                if (from.equals(channel)) {
                    listener.message(text);
                }
            }

            @Override
            public void subscribed(String to, long count) {
                // Also after Lettuce has reconnected and subscribed again.
                subscribed = !closed;
                listener.subscribed();
            }
        });
        connection.addListener(new RedisConnectionStateListener() {
            @Override
            public void onRedisDisconnected(RedisChannelHandler<?, ?> from) {
                subscribed = false;
            }
        });
        subscribe(connection);
    }

    private void subscribe(StatefulRedisPubSubConnection<String, String> connection) {
        connection.async().subscribe(channel).whenComplete((ignored, failure) -> {
            if (failure == null) {
                refusalLogged = false;
            } else if (!Causes.isOfConnection(failure) && !refusalLogged) {
                refusalLogged = true;
                log.warn("store={} channel={} event=not-subscribed reason='{}' next='trying again'", what, channel,
                        Causes.text(failure));
            }
        });
    }

    /** Sends a heartbeat to detect a dead connection, and retries a subscription that was refused. */
    private void beat() {
        if (closed) {
            return;
        }
        // First of all, because what follows may fail on a connection that has just been closed.
        heartbeat = time.after(HEARTBEAT, this::beat);
        StatefulRedisPubSubConnection<String, String> connection = link.now();
        if (connection == null || !connection.isOpen()) {
            return;
        }
        if (subscribed) {
            var ignored = connection.async().ping();
        } else {
            subscribe(connection);
        }
    }
}
