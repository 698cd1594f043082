package dev.highlander.bench.api;

import dev.highlander.bench.load.BodySink;
import dev.highlander.bench.load.Connection;
import dev.highlander.bench.load.Endpoint;
import dev.highlander.bench.load.LoadException;
import dev.highlander.bench.load.Measured;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The server and namespace to which a benchmark sends requests.
 *
 * @param endpoint the server
 * @param namespace the namespace
 * @param time the monotonic clock for measurements
 * @param processorTime the server's total CPU time, if available
 */
public record Target(Endpoint endpoint, String namespace, TimeSource time, Supplier<Optional<Duration>> processorTime) {
    /** A measurement to run against the server. */
    @FunctionalInterface
    public interface Load {
        Measured run() throws LoadException, InterruptedException;
    }

    /** Runs a measurement, and adds the CPU time that the server used during it. */
    public Measured metered(Load load) throws LoadException, InterruptedException {
        Optional<Duration> before = processorTime.get();
        Measured measured = load.run();
        Optional<Duration> after = processorTime.get();
        return before.isPresent() && after.isPresent()
                ? measured.withProcessor(after.get().minus(before.get()))
                : measured;
    }

    /** The path of a resource's objects in the namespace. */
    public String collection(String resource) {
        return "/api/v1/namespaces/" + namespace + "/" + resource;
    }

    /** A response's status code and the beginning of its body. */
    public record Reply(int status, String start) {}

    /** Sends one request on a new connection. */
    public Reply ask(BodySink sink, String method, String path, byte[]... body) throws LoadException {
        try (Connection connection = Connection.open(endpoint)) {
            connection.request().write(method, path, body);
            int status = connection.exchange(sink);
            return new Reply(status,
                    new String(connection.start(), 0, connection.startLength(), StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new LoadException(method + " " + path + ": " + e.getMessage(), e);
        }
    }

    /** Like {@link #ask}, but throws unless the response is successful. */
    public Reply demand(BodySink sink, String method, String path, byte[]... body) throws LoadException {
        Reply reply = ask(sink, method, path, body);
        if (reply.status() >= 300) {
            throw new LoadException("%s %s: expected success, found %s: %s".formatted(method, path, reply.status(),
                    reply.start().substring(0, Math.min(300, reply.start().length()))), null);
        }
        return reply;
    }
}
