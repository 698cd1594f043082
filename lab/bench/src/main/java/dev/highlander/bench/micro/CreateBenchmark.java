package dev.highlander.bench.micro;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/**
 * Measures a create request in the API server: decoding, defaulting, admission, validation, managedFields, encoding,
 * and a commit to the in-memory store.
 *
 * <p>Each object is deleted outside the measured time. The per-invocation timing that this needs costs far less than a
 * create.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
public class CreateBenchmark {
    private static final String NAME = "made";

    private final InMemoryServer server = new InMemoryServer();
    private final byte[] configMap = Documents.configMap(NAME, "0");
    private final byte[] pod = Documents.pod(NAME);
    private String made = "";

    /** For JMH. */
    public CreateBenchmark() {}

    /** Deletes the created object. */
    @TearDown(Level.Invocation)
    public void delete() throws IOException {
        server.request(200, "DELETE", made + "/" + NAME + "?gracePeriodSeconds=0");
    }

    /** Stops the server. */
    @TearDown
    public void close() {
        server.close();
    }

    /** Creates a 1 KiB ConfigMap, the cheapest case. */
    @Benchmark
    public byte[] configMap() throws IOException {
        made = InMemoryServer.CONFIG_MAPS;
        return server.request(201, "POST", made, InMemoryServer.JSON, configMap);
    }

    /** Creates a pod with one container. Pods have the most validation and defaulting. */
    @Benchmark
    public byte[] pod() throws IOException {
        made = InMemoryServer.PODS;
        return server.request(201, "POST", made, InMemoryServer.JSON, pod);
    }
}
