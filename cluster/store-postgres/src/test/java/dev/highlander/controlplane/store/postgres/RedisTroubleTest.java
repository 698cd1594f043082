package dev.highlander.controlplane.store.postgres;

import static dev.highlander.controlplane.store.contract.Samples.add;
import static dev.highlander.controlplane.store.contract.Samples.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.controlplane.store.Revision;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.testsupport.server.RedisServer;
import io.lettuce.core.Range;
import io.lettuce.core.RedisClient;
import io.lettuce.core.StreamMessage;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.codec.ByteArrayCodec;
import io.lettuce.core.codec.RedisCodec;
import io.lettuce.core.codec.StringCodec;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every change is delivered once and in order, despite faults in the Redis stream. */
@Tag("long")
class RedisTroubleTest {
    private static final Duration LONG = Duration.ofSeconds(30);

    private final Server server = Server.shared();
    private final String database = server.database();
    @TempDir
    static Path folder;

    private final RedisServer redis = RedisServer.start(folder);
    private final Store writer = open();
    private final Store reader = open();

    private Store open() {
        // Poll so rarely that changes can arrive in time only through the stream.
        return server.open(database, config -> config.events(redis.uri()).pollInterval(Duration.ofMinutes(1)),
                StoreOptions.defaults());
    }

    @AfterEach
    void close() {
        reader.close();
        writer.close();
        redis.close();
    }

    /**
     * Waits until both servers are connected and returns the stream's name. Earlier changes would bypass the stream.
     */
    private String stream() throws Exception {
        for (int i = 0; true; i++) {
            List<String> names = redis.raw(raw -> raw.keys("highlander:store:*"));
            if (!names.isEmpty() && redis.raw(raw -> raw.clientList().lines().count()) >= 5) {
                return names.getFirst();
            }
            add(writer, key("warm-up", "n" + i));
        }
    }

    private void write(int from, int to) throws Exception {
        for (int i = from; i <= to; i++) {
            add(writer, key("default", "n" + i));
        }
    }

    private void awaitReader() {
        Revision written = writer.view().revision();
        await().atMost(LONG).until(() -> reader.view().revision().equals(written));
    }

    /** Asserts that the watcher saw every later revision once and in order. */
    private void check(EventRecorder follow, Revision after) throws Exception {
        Revision written = writer.view().revision();
        assertThat(follow.upTo(written)).extracting(event -> event.revision().value())
                .containsExactlyElementsOf(LongStream.rangeClosed(after.value() + 1, written.value()).boxed().toList());
    }

    @Test
    void changesTravelInTheStreamItself() throws Exception {
        String stream = stream();
        awaitReader();
        Revision before = reader.view().revision();
        try (EventRecorder follow = new EventRecorder(reader, before)) {
            write(1, 20);
            check(follow, before);
        }
        Map<String, String> newest = redis.raw(raw -> raw.xrevrange(stream, Range.unbounded())).getFirst().getBody();
        assertThat(newest).containsEntry("revision", writer.view().revision().toString()).containsEntry("count", "1")
                .containsKey("changes");
    }

    @Test
    void anEmptiedOrRestartedRedisCostsNoMoreThanALookAtTheLog() throws Exception {
        String stream = stream();
        awaitReader();
        Revision before = reader.view().revision();
        try (EventRecorder follow = new EventRecorder(reader, before)) {
            write(1, 5);
            redis.raw(raw -> raw.del(stream));
            write(6, 10);
            awaitReader();

            redis.kill();
            redis.start();
            write(11, 15);
            awaitReader();
            write(16, 20);

            check(follow, before);
        }
    }

    @Test
    void doubledStrangeAndBrokenMessagesChangeNothing() throws Exception {
        String stream = stream();
        awaitReader();
        Revision before = reader.view().revision();
        RedisClient client = RedisClient.create(redis.uri());
        try (EventRecorder follow = new EventRecorder(reader, before);
                StatefulRedisConnection<String, byte[]> raw = client
                        .connect(RedisCodec.of(StringCodec.UTF8, ByteArrayCodec.INSTANCE))) {
            for (StreamMessage<String, byte[]> message : raw.sync().xrange(stream, Range.unbounded())) {
                raw.sync().xadd(stream, message.getBody());
                // Repeat the message with a revision far in the future.
                message.getBody().put("revision", "1000000".getBytes(StandardCharsets.US_ASCII));
                raw.sync().xadd(stream, message.getBody());
            }
            raw.sync().xadd(stream, Map.of("revision", new byte[]{1, 2, 3}));
            write(1, 10);

            check(follow, before);
        } finally {
            client.shutdown(0, 1, TimeUnit.SECONDS);
        }
    }
}
