package dev.highlander.controlplane.store.postgres;

import dev.highlander.controlplane.store.StoreException;
import dev.highlander.controlplane.store.sequence.GroupCommit;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.Limit;
import io.lettuce.core.Range;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.SocketOptions;
import io.lettuce.core.StreamMessage;
import io.lettuce.core.XAddArgs;
import io.lettuce.core.XReadArgs;
import io.lettuce.core.XReadArgs.StreamOffset;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.codec.ByteArrayCodec;
import io.lettuce.core.codec.RedisCodec;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.metrics.CommandLatencyRecorder;
import io.lettuce.core.resource.ClientResources;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Change notifications through a Redis stream. Small batches are included in the message, which saves the other servers
 * a database query.
 *
 * <p>On each connect, the reader notes the stream's last id, triggers a poll of the log, and reads on from that id. The
 * poll covers all earlier messages, so a trimmed or lost stream costs only one poll.
 */
final class RedisNotifier implements ChangeNotifier {
    /** The stream's approximate maximum length. A server that is further behind reads the log. */
    private static final long MAX_STREAM_LENGTH = 1000;
    private static final int AT_ONCE = 128;
    private static final Duration QUIET = Duration.ofSeconds(2);
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration PAUSE = Duration.ofMillis(200);
    private static final String BEGINNING = "0-0";
    private static final RedisCodec<String, byte[]> CODEC = RedisCodec.of(StringCodec.UTF8, ByteArrayCodec.INSTANCE);

    private final PostgresStoreConfig config;
    private final Replica replica;
    private final Follower follower;
    private final Outage outage;
    private final RedisURI uri;
    private final ClientResources resources;
    private final RedisClient client;
    private final byte[] self = ascii(UUID.randomUUID().toString());
    private final Thread thread;
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile @Nullable String stream;
    private final AtomicReference<@Nullable StatefulRedisConnection<String, byte[]>> writer = new AtomicReference<>();
    private final AtomicReference<@Nullable StatefulRedisConnection<String, byte[]>> reader = new AtomicReference<>();

    RedisNotifier(PostgresStoreConfig config, RedisURI uri, Replica replica, Follower follower, Outage outage) {
        this.config = config;
        this.replica = replica;
        this.follower = follower;
        this.outage = outage;
        this.uri = RedisURI.builder(uri).withTimeout(RESPONSE_TIMEOUT).build();
        resources = ClientResources.builder()
                .ioThreadPoolSize(2)
                .computationThreadPoolSize(2)
                .threadFactoryProvider(pool -> new DefaultThreadFactory("store-redis-" + pool, true))
                .commandLatencyRecorder(CommandLatencyRecorder.disabled())
                .build();
        client = RedisClient.create(resources);
        client.setOptions(ClientOptions.builder()
                // run() reconnects, because it must also catch up from the log.
                .autoReconnect(false)
                .disconnectedBehavior(ClientOptions.DisconnectedBehavior.REJECT_COMMANDS)
                .requestQueueSize(Math.toIntExact(MAX_STREAM_LENGTH))
                .socketOptions(SocketOptions.builder().connectTimeout(RESPONSE_TIMEOUT).keepAlive(true).tcpNoDelay(true)
                        .build())
                .build());
        thread = Thread.ofVirtual().name("store-stream").unstarted(this::run);
    }

    @Override
    public void start() {
        thread.start();
    }

    @Override
    public @Nullable String notifyPayload() {
        return null;
    }

    @Override
    public void setLogIdentity(String logIdentity) {
        stream = "highlander:store:" + logIdentity;
    }

    @Override
    public void publish(LogRow row, byte @Nullable [] changes) {
        StatefulRedisConnection<String, byte[]> connection = writer.get();
        String name = stream;
        if (connection == null || name == null || !connection.isOpen()) {
            return;
        }
        Map<String, byte[]> message = new HashMap<>(Map.of(
                "server", self,
                "revision", ascii(row.revision()),
                "count", ascii(row.changes()),
                "batch", ascii(row.batch()),
                "previous", ascii(row.previous()),
                "format", ascii(row.format())));
        if (changes != null && changes.length <= config.carriedBytes()) {
            message.put("changes", changes);
        }
        var _ = connection.async().xadd(name, new XAddArgs().maxlen(MAX_STREAM_LENGTH).approximateTrimming(), message)
                .whenComplete((_, failure) -> {
                    if (failure != null && closed.getCount() > 0) {
                        failed("publish a change notification", failure);
                    }
                });
    }

    private void run() {
        while (closed.getCount() > 0) {
            try {
                StatefulRedisConnection<String, byte[]> telling = client.connect(CODEC, uri);
                writer.set(telling);
                StatefulRedisConnection<String, byte[]> hearing = client.connect(CODEC, uri);
                reader.set(hearing);
                hearing.setTimeout(QUIET.plus(RESPONSE_TIMEOUT));
                follow(hearing.sync(), telling);
            } catch (RuntimeException e) {
                if (closed.getCount() > 0) {
                    failed("listen for change notifications", e);
                }
            } finally {
                disconnect();
            }
            pause();
        }
    }

    private void disconnect() {
        for (AtomicReference<@Nullable StatefulRedisConnection<String, byte[]>> each : List.of(writer, reader)) {
            StatefulRedisConnection<String, byte[]> connection = each.getAndSet(null);
            if (connection != null) {
                connection.close();
            }
        }
    }

    /** Reads the stream until a connection breaks or the log's identity changes. */
    @SuppressWarnings("unchecked") // the generic varargs array does not escape
    private void follow(RedisCommands<String, byte[]> commands, StatefulRedisConnection<String, byte[]> telling) {
        String name = stream;
        if (name == null) {
            return;
        }
        String last = end(commands, name);
        follower.requestPoll();
        while (closed.getCount() > 0 && telling.isOpen() && name.equals(stream)) {
            List<StreamMessage<String, byte[]>> messages = commands.xread(
                    XReadArgs.Builder.block(QUIET).count(AT_ONCE), StreamOffset.from(name, last));
            outage.over();
            if (messages == null || messages.isEmpty()) {
                // After a Redis failover, a recreated stream may have ids lower than the one that we read from.
                String end = end(commands, name);
                if (!end.equals(last)) {
                    last = end;
                    follower.requestPoll();
                }
                continue;
            }
            for (StreamMessage<String, byte[]> message : messages) {
                last = message.getId();
                hear(message.getBody());
            }
        }
    }

    private static String end(RedisCommands<String, byte[]> commands, String name) {
        List<StreamMessage<String, byte[]>> newest = commands.xrevrange(name, Range.unbounded(), Limit.from(1));
        return newest.isEmpty() ? BEGINNING : newest.getFirst().getId();
    }

    private void hear(Map<String, byte[]> message) {
        if (Arrays.equals(message.get("server"), self)) {
            return;
        }
        try {
            LogRow row = new LogRow(number(message, "revision"), (int) number(message, "count"),
                    UUID.fromString(text(message, "batch")), UUID.fromString(text(message, "previous")),
                    (int) number(message, "format"), null, message.get("changes"));
            boolean isNews = row.payload() == null
                    ? row.revision() > replica.state().position().revision().value()
                    : replica.offer(row) == Replica.OfferResult.OUT_OF_SEQUENCE;
            if (isNews) {
                follower.requestPoll();
            }
        } catch (RuntimeException e) {
            // Fall back to the log.
            failed("decode a change notification", e);
            follower.requestPoll();
        }
    }

    private static long number(Map<String, byte[]> message, String field) {
        return Long.parseLong(text(message, field));
    }

    private static String text(Map<String, byte[]> message, String field) {
        byte[] value = message.get(field);
        if (value == null) {
            throw new IllegalArgumentException("a message without the field " + field);
        }
        return new String(value, StandardCharsets.US_ASCII);
    }

    private static byte[] ascii(Object value) {
        return value.toString().getBytes(StandardCharsets.US_ASCII);
    }

    private void failed(String attempted, Throwable failure) {
        Throwable cause = failure;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        outage.failed(new StoreException(
                "Redis at " + uri.getHost() + ":" + uri.getPort() + ": " + attempted + ": " + cause.getMessage(),
                failure));
    }

    private void pause() {
        try {
            closed.await(PAUSE.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            closed.countDown();
        }
    }

    @Override
    public void close() {
        closed.countDown();
        // Unblocks the reader thread.
        disconnect();
        GroupCommit.join(thread);
        client.shutdown(0, 2, TimeUnit.SECONDS);
        var _ = resources.shutdown(0, 2, TimeUnit.SECONDS);
    }
}
