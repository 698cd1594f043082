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
 * Runs the store benchmark's workload against etcd over gRPC, with the requests that kube-apiserver would send.
 *
 * <p>Its arguments are the duration of each measurement in nanoseconds, the value size, comma-separated client counts,
 * and the servers' addresses. It prints {@code figures WHAT CLIENTS …} for each measurement.
 */
public final class EtcdStoreLoad {
    private static final int ENDPOINTS = 3;

    private EtcdStoreLoad() {}

    /** Runs the workload and prints the results. */
    public static void main(String[] arguments) throws Exception {
        PrintStream out = System.out;
        // Reserve standard output for the results.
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
            // Watch from the current revision, since the watch is established asynchronously.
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
