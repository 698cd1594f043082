package dev.highlander.bench.api;

import static dev.highlander.bench.api.ObjectTemplate.ascii;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.highlander.bench.cluster.ClusterReport.Row;
import dev.highlander.bench.load.BodySink;
import dev.highlander.bench.load.ClosedLoop;
import dev.highlander.bench.load.Histogram;
import dev.highlander.bench.load.LoadException;
import dev.highlander.bench.load.Measured;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/**
 * Measures create throughput with 16 clients, before and during the deletion of another namespace.
 *
 * <p>The load never pauses: the clients create ConfigMaps for a round, and then delete them unmeasured, so that the
 * heap is the same in every round. A round counts for the deletion only if the namespace still exists after it.
 */
final class DeletionScenario {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int CLIENTS = 16;
    private static final int OBJECTS = 40_000;
    private static final int OWNERS = 100;
    private static final Duration ROUND = Duration.ofMillis(500);
    private static final Duration WARM_UP = Duration.ofSeconds(20);
    private static final Duration QUIET = Duration.ofSeconds(12);
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final Duration POLL = Duration.ofMillis(100);

    private final Target target;
    private final Target doomed;
    private final int objects;
    private final Consumer<String> progress;
    private final ObjectSet created;

    DeletionScenario(Target target, int divisor, Consumer<String> progress) {
        this.target = target;
        this.doomed = new Target(target.endpoint(), "doomed", target.time(), target.processorTime());
        this.objects = OBJECTS / divisor;
        this.progress = progress;
        this.created = new ObjectSet(target, ObjectTemplate.CONFIG_MAP, "create-");
    }

    List<Row> run() throws LoadException, IOException, InterruptedException {
        Home home = fill();
        Measured quiet;
        Measured during;
        Duration loaded;
        try (ClosedLoop creates = ClosedLoop.connect(target.endpoint(),
                Collections.nCopies(CLIENTS, created.creator()), target.time());
                ClosedLoop deletes = ClosedLoop.connect(target.endpoint(),
                        Collections.nCopies(CLIENTS, created.deleter()), target.time())) {
            progress.accept("creates on the quiet server");
            long warming = target.time().nanos();
            rounds(creates, deletes, () -> isWithin(warming, WARM_UP));
            long warm = target.time().nanos();
            quiet = rounds(creates, deletes, () -> isWithin(warm, QUIET));
            progress.accept("creates while the namespace is deleted");
            long began = target.time().nanos();
            home.close();
            during = rounds(creates, deletes, () -> isTerminating(began));
            loaded = target.time().since(began);
        }
        if (during.latencies().count() == 0) {
            throw new LoadException("the namespace was gone before the first round of creates ended", null);
        }
        home = fill();
        progress.accept("deleting it on the idle server");
        long began = target.time().nanos();
        home.close();
        while (isTerminating(began)) {
            Thread.sleep(POLL);
        }
        Duration idle = target.time().since(began);
        return List.of(Row.of("objects", "objects in the namespace", objects, ""),
                Row.of("quiet-rate", "creates by 16 clients, quiet", quiet.rate(), "/s"),
                Row.of("deleting-rate", "creates by 16 clients, during the deletion", during.rate(), "/s"),
                Row.of("rate-ratio", "ratio of the rates", during.rate() / quiet.rate(), "").atLeast(0.7),
                Row.of("quiet-p99", "p99, quiet", p99(quiet), "ms"),
                Row.of("deleting-p99", "p99, during the deletion", p99(during), "ms"),
                Row.of("p99-ratio", "ratio of p99", p99(during) / p99(quiet), "").atMost(3),
                Row.of("quiet-max", "slowest create, quiet", quiet.latencies().max() / 1e6, "ms"),
                Row.of("deleting-max", "slowest create, during the deletion", during.latencies().max() / 1e6, "ms"),
                Row.of("deletion-loaded", "the deletion under this load", loaded.toMillis() / 1e3, "s"),
                Row.of("deletion-idle", "the same deletion on the idle server", idle.toMillis() / 1e3, "s"));
    }

    /** Half ConfigMaps, three eighths Secrets, an eighth running pods. Half of the Secrets and pods have a ConfigMap as their owner. */
    private Home fill() throws LoadException, IOException, InterruptedException {
        progress.accept("filling a namespace with " + objects + " objects");
        Home home = Home.make(doomed);
        List<String> references = new ArrayList<>();
        for (int i = 0; i < OWNERS; i++) {
            Target.Reply owner = doomed.demand(BodySink.NOTHING, "POST", doomed.collection("configmaps"),
                    ObjectTemplate.CONFIG_MAP.before(), ascii("a-owner-" + i), ObjectTemplate.CONFIG_MAP.after());
            references.add("""
                    ,"ownerReferences":[{"apiVersion":"v1","kind":"ConfigMap","name":"a-owner-%s","uid":"%s"}]"""
                    .formatted(i, JSON.readTree(owner.start()).at("/metadata/uid").asText()));
        }
        new ObjectSet(doomed, ObjectTemplate.CONFIG_MAP, "settings-").grow(objects / 2 - OWNERS);
        ObjectSet.createVaried(doomed, "secrets", objects * 3 / 8, i -> """
                {"apiVersion":"v1","kind":"Secret","metadata":{"name":"secret-%s","labels":{"team":"t%s"}%s},
                "stringData":{"key":"%s"}}""".formatted(i, i % 7, i % 2 == 0 ? references.get(i / 2 % OWNERS) : "",
                ObjectTemplate.PADDING.substring(i % ObjectTemplate.PADDING.length())));
        ObjectSet.createVaried(doomed, "pods", objects / 8, i -> """
                {"apiVersion":"v1","kind":"Pod","metadata":{"name":"pod-%s","labels":{"app":"a%s"}%s},"spec":{
                "containers":[{"name":"main","image":"bench","command":["sleep","1000000"],
                "volumeMounts":[{"name":"data","mountPath":"/data"}]}],"volumes":[{"name":"data",%s}]}}""".formatted(i,
                i % 50, i % 2 == 0 ? references.get(i / 2 % OWNERS) : "",
                i % 3 == 0 ? "\"emptyDir\":{}" : "\"configMap\":{\"name\":\"settings-" + i + "\"}"));
        long began = target.time().nanos();
        String pending = doomed.collection("pods") + "?limit=1&fieldSelector=status.phase!%3DRunning";
        while (!doomed.demand(BodySink.NOTHING, "GET", pending).start().contains("\"items\":[]")) {
            checkTimeout(began, "the pods are not all running");
            Thread.sleep(POLL);
        }
        return home;
    }

    private interface Condition {
        boolean holds() throws LoadException;
    }

    /** The sum of the rounds after which the condition still held. */
    private Measured rounds(ClosedLoop creates, ClosedLoop deletes, Condition condition)
            throws LoadException, InterruptedException {
        Histogram latencies = new Histogram();
        Duration elapsed = Duration.ZERO;
        while (true) {
            Measured round = creates.run(ROUND, Integer.MAX_VALUE);
            boolean counts = condition.holds();
            deletes.run(TIMEOUT, (int) round.latencies().count());
            if (!counts) {
                return new Measured(latencies, elapsed);
            }
            latencies.add(round.latencies());
            elapsed = elapsed.plus(round.elapsed());
        }
    }

    private boolean isWithin(long began, Duration limit) {
        return target.time().since(began).compareTo(limit) < 0;
    }

    private boolean isTerminating(long began) throws LoadException {
        checkTimeout(began, "the namespace still exists");
        return target.ask(BodySink.NOTHING, "GET", "/api/v1/namespaces/" + doomed.namespace()).status() != 404;
    }

    private void checkTimeout(long began, String problem) throws LoadException {
        if (!isWithin(began, TIMEOUT)) {
            throw new LoadException(problem + " after " + TIMEOUT.toSeconds() + " s", null);
        }
    }

    private static double p99(Measured measured) {
        return measured.latencies().percentile(0.99) / 1e6;
    }
}
