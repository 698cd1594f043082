package dev.highlander.bench.peers;

import dev.highlander.bench.store.StoreBenchOptions;
import dev.highlander.bench.store.StoreExercise;
import dev.highlander.bench.store.StoreTarget;
import dev.highlander.ownership.time.SystemTime;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The store's exercise on etcd, over gRPC: what kube-apiserver asks of it. Arguments: length of a row in nanoseconds, size of the values, how
 * many write at once (separated by commas), the servers' addresses. Prints a line {@code figures WHAT CLIENTS …} for each row.
 */
public final class EtcdStoreLoad {
    private static final int ENDPOINTS = 3;

    private EtcdStoreLoad() {}

    /** Measures, prints, ends. */
    public static void main(String[] arguments) throws Exception {
        PrintStream out = System.out;
        // Whatever libraries print must not come between the figures.
        System.setOut(System.err);
        StoreBenchOptions options = new StoreBenchOptions(Duration.ofNanos(Long.parseLong(arguments[0])),
                Stream.of(arguments[2].split(",", -1)).map(Integer::valueOf).toList(), Integer.parseInt(arguments[1]));
        String[] endpoints = Arrays.copyOfRange(arguments, ENDPOINTS, arguments.length);
        try (SystemTime time = new SystemTime("etcd-timer");
                Client writer = Client.builder().endpoints(endpoints).build();
                Client watcher = Client.builder().endpoints(endpoints).build()) {
            new StoreExercise(new Etcd(writer.getKVClient(), watcher), options, time, (what, clients, figures) -> {
                List<String> words = new ArrayList<>(List.of("figures", what, Integer.toString(clients)));
                words.addAll(figures.words().stream().map(word -> word.replaceAll("\\s+", "_")).toList());
                out.println(String.join(" ", words));
                out.flush();
            }).run();
        }
        System.exit(0);
    }

    private record Etcd(KV writer, Client watcher) implements StoreTarget {
        private static final String PREFIX = "/registry/";

        @Override
        public CompletionStage<Long> create(String key, String value) {
            return putIf(new Cmp(sequence(PREFIX + key), Cmp.Op.EQUAL, CmpTarget.version(0)), key, value);
        }

        @Override
        public CompletionStage<Long> update(String key, long read, String value) {
            return putIf(new Cmp(sequence(PREFIX + key), Cmp.Op.EQUAL, CmpTarget.modRevision(read)), key, value);
        }

        private CompletionStage<Long> putIf(Cmp condition, String key, String value) {
            return writer.txn().If(condition).Then(Op.put(sequence(PREFIX + key), sequence(value), PutOption.DEFAULT))
                    .commit().thenApply(answer -> {
                        if (!answer.isSucceeded()) {
                            throw new IllegalStateException(key + " was changed by somebody else");
                        }
                        return answer.getHeader().getRevision();
                    });
        }

        @Override
        public AutoCloseable watch(Consumer<String> changed) {
            // From the present revision on, because the watch itself is begun a moment later.
            long newest = writer.get(sequence(PREFIX)).join().getHeader().getRevision();
            WatchOption options = WatchOption.builder().isPrefix(true).withRevision(newest + 1).build();
            return watcher.getWatchClient().watch(sequence(PREFIX), options, answer -> answer.getEvents().forEach(
                    event -> changed.accept(event.getKeyValue().getKey().toString(StandardCharsets.US_ASCII)
                            .substring(PREFIX.length()))));
        }

        private static ByteSequence sequence(String text) {
            return ByteSequence.from(text, StandardCharsets.US_ASCII);
        }
    }
}
