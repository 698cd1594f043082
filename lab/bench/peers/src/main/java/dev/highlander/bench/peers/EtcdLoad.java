package dev.highlander.bench.peers;

import dev.highlander.bench.internal.WriteWarmUp;
import dev.highlander.bench.raft.node.WriteLoad;
import dev.highlander.ownership.time.SystemTime;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.maintenance.StatusResponse;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutionException;

/**
 * The main class of the etcd write load, which uses gRPC. All writers share one direct connection to the leader.
 *
 * <p>Its arguments are the number of warm-up writes, the duration of a measurement in nanoseconds, the value size, comma-separated client
 * counts, and the servers' addresses. For each count it prints {@code figures CLIENTS WARM} twice, followed by
 * {@link WriteLoad.Figures#words()}.
 */
public final class EtcdLoad {
    private static final int ENDPOINTS = 4;

    private EtcdLoad() {}

    /** Runs the load and prints the results. */
    public static void main(String[] arguments) throws IOException, InterruptedException, ExecutionException {
        PrintStream out = System.out;
        // Reserve standard output for the results.
        System.setOut(System.err);
        int warmUpWrites = Integer.parseInt(arguments[0]);
        Duration length = Duration.ofNanos(Long.parseLong(arguments[1]));
        int bytes = Integer.parseInt(arguments[2]);
        List<String> endpoints = Arrays.asList(arguments).subList(ENDPOINTS, arguments.length);
        try (SystemTime time = new SystemTime("etcd-timer");
                Client client = Client.builder().endpoints(leader(endpoints)).build()) {
            KV kv = client.getKVClient();
            WriteLoad.Target target = (key, value) -> kv.put(sequence(key), sequence(value));
            for (boolean warm : List.of(false, true)) {
                if (warm && !WriteWarmUp.run(warmUpWrites,
                        () -> WriteLoad.run(target, 1, length, bytes, time).writes())) {
                    throw new IOException(endpoints + " stopped accepting writes during the warm-up");
                }
                for (String clients : arguments[3].split(",", -1)) {
                    WriteLoad.run(target, Integer.parseInt(clients), length, bytes, time);
                    WriteLoad.Figures figures = WriteLoad.run(target, Integer.parseInt(clients), length, bytes, time);
                    List<String> words = new ArrayList<>(List.of("figures", clients, Boolean.toString(warm)));
                    words.addAll(figures.words().stream().map(word -> word.replaceAll("\\s+", "_")).toList());
                    out.println(String.join(" ", words));
                    out.flush();
                }
            }
            List<KeyValue> kept = kv.get(sequence("load-0-0")).get().getKvs();
            if (kept.size() != 1 || kept.getFirst().getValue().size() != bytes) {
                throw new IOException("what was written to " + endpoints + " is not there");
            }
        }
        System.exit(0);
    }

    private static String leader(List<String> endpoints) throws IOException, InterruptedException, ExecutionException {
        for (String endpoint : endpoints) {
            try (Client client = Client.builder().endpoints(endpoint).build()) {
                StatusResponse status = client.getMaintenanceClient().statusMember(endpoint).get();
                if (status.getLeader() == status.getHeader().getMemberId()) {
                    return endpoint;
                }
            }
        }
        throw new IOException("none of " + endpoints + " leads");
    }

    private static ByteSequence sequence(String text) {
        return ByteSequence.from(text, StandardCharsets.US_ASCII);
    }
}
