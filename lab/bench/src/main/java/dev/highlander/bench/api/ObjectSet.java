package dev.highlander.bench.api;

import dev.highlander.bench.load.ClosedLoop;
import dev.highlander.bench.load.LoadException;
import dev.highlander.bench.load.Measured;
import dev.highlander.bench.load.Script;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;

/**
 * A set of identical objects named {@code prefix0}, {@code prefix1} and so on, which concurrent clients create and
 * delete.
 */
final class ObjectSet implements AutoCloseable {
    private static final int CLIENTS = 16;
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private final Target target;
    private final ObjectTemplate template;
    private final String prefix;
    private final AtomicInteger size = new AtomicInteger();

    ObjectSet(Target target, ObjectTemplate template, String prefix) {
        this.target = target;
        this.template = template;
        this.prefix = prefix;
    }

    String collection() {
        return target.collection(template.resource());
    }

    String prefix() {
        return prefix;
    }

    /** A client script that creates objects. */
    Script creator() {
        return new Scripts.Create(template, collection(), prefix, size);
    }

    /** A client script that deletes objects. */
    Script deleter() {
        return new Scripts.Delete(collection(), prefix, size);
    }

    /** Creates more objects, without measuring. */
    void grow(int by) throws LoadException, InterruptedException {
        run(target, creator(), by, prefix);
    }

    /** Deletes all objects. */
    void clear() throws LoadException, InterruptedException {
        int present = size.get();
        if (present > 0) {
            run(target, deleter(), present, prefix);
        }
    }

    /** Creates objects that differ in more than their names; {@code body} gives the JSON for each number from 0. */
    static void createVaried(Target target, String resource, int count, IntFunction<String> body)
            throws LoadException, InterruptedException {
        run(target, new Scripts.CreateVaried(target.collection(resource), body, new AtomicInteger()), count, resource);
    }

    private static void run(Target target, Script script, int requests, String prefix)
            throws LoadException, InterruptedException {
        List<Script> clients = Collections.nCopies(Math.min(CLIENTS, requests), script);
        try (ClosedLoop loop = ClosedLoop.connect(target.endpoint(), clients, target.time())) {
            Measured measured = loop.run(TIMEOUT, requests);
            if (measured.latencies().count() < requests) {
                throw new LoadException(
                        "only %s of %s objects \"%s…\" after %s s".formatted(measured.latencies().count(),
                                requests, prefix, TIMEOUT.toSeconds()),
                        null);
            }
        }
    }

    @Override
    public void close() throws LoadException {
        try {
            clear();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new LoadException("interrupted while objects were being removed", e);
        }
    }
}
