package dev.highlander.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.e2e.Twin.Instance;
import dev.highlander.e2e.Twin.Spec;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Pairs of twins in a namespace of their own. An event hits all of them at once. */
final class Twins implements AutoCloseable {
    static final List<Spec> ALL_PROGRAMS = Stream.of(TwinProgram.values()).map(Spec::of).toList();

    private final Cluster cluster;
    private final TestNamespace namespace;
    private final Path scripts;
    private final List<Twin> twins;
    private int standbys;

    /** Prepares images and folders, and starts nothing. */
    Twins(Cluster cluster, List<Spec> specs) {
        this.cluster = cluster;
        specs.stream().map(Spec::program).distinct().toList().parallelStream()
                .forEach(program -> program.load(cluster));
        namespace = new TestNamespace(cluster, "twins");
        scripts = cluster.newDirectory(namespace.name() + "-scripts-");
        Command.run("",
                List.of("sh", "-ec",
                        """
                                cd lab/e2e/target/test-classes
                                cp --parents dev/highlander/e2e/SavingProgram.class "$0"
                                cp twins/* "$0"
                                cd "$0"
                                openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=twin -keyout tls.key -out tls.crt
                                chmod -R a+rX .
                                """,
                        scripts.toString()))
                .succeeded();
        twins = specs.stream()
                .flatMap(spec -> Stream.of(new Twin(namespace, spec, false), new Twin(namespace, spec, true)))
                .toList();
    }

    TestNamespace namespace() {
        return namespace;
    }

    List<Twin> all() {
        return twins;
    }

    /** Starts each twin as a StatefulSet, which never has two pods on its data. The guarded ones pass through {@code inject}. */
    void startInjected(int standbyCount) {
        // Standbys count as ready only if inject has seen more than one replica.
        standbys = 1;
        String injected = namespace.inject(manifest(true, this::statefulSet));
        standbys = standbyCount;
        cluster.apply(namespace.name(), injected.replace("replicas: 2", "replicas: " + (1 + standbys)));
        cluster.apply(namespace.name(), manifest(false, this::statefulSet));
    }

    /** Starts the guarded twins as workloads of a controller, with one standby each. */
    void startAsWorkloads(String tenant) {
        standbys = 1;
        cluster.apply(namespace.name(), manifest(true, twin -> """
                apiVersion: highlander.plexobject.io/v1
                kind: WorkloadService
                metadata: {name: %s, labels: {highlander.plexobject.io/tenant: %s}}
                spec: {replicas: 1, guard: {standbys: 1}, template: %s}
                """.formatted(twin.name(), tenant, template(twin))));
        cluster.apply(namespace.name(), manifest(false, this::statefulSet));
    }

    /** Scales the injected StatefulSets. */
    void setStandbys(int count) {
        if (count != standbys) {
            standbys = count;
            cluster.kubectl("scale statefulset -n " + namespace.name() + " --replicas " + (1 + count),
                    twins.stream().filter(Twin::isGuarded).map(Twin::name).toArray(String[]::new));
        }
    }

    /** Waits until every program serves and every standby is ready. */
    Map<Twin, Instance> awaitServing() {
        return forEach(twin -> twin.awaitServing(twin.isGuarded() ? 1 + standbys : 1));
    }

    /**
     * Observes all twins at once, adds the result to the table, and fails on a difference that is not documented.
     *
     * @return what the unguarded twins showed: the caller checks it, so that two twins cannot pass by failing alike
     */
    Map<Spec, Map<String, String>> compare(String event, Map<Twin, Instance> instances,
            BiFunction<Twin, Instance, Map<String, String>> observation) {
        Map<Twin, Map<String, String>> seen = forEach(twin -> observation.apply(twin, instances.get(twin)));
        Map<Spec, Map<String, String>> plain = new LinkedHashMap<>();
        Map<Spec, Map<String, String>> guarded = new LinkedHashMap<>();
        seen.forEach((twin, values) -> (twin.isGuarded() ? guarded : plain).put(twin.spec(), values));
        List<TwinComparison> rows = plain.keySet().stream().map(spec -> new TwinComparison(spec.name(), event,
                plain.getOrDefault(spec, Map.of()), guarded.getOrDefault(spec, Map.of()))).toList();
        rows.forEach(TwinComparison::report);
        assertThat(rows).flatMap(TwinComparison::undocumented).as("undocumented differences in: " + event).isEmpty();
        return plain;
    }

    /** Compares a planned stop, in which every unguarded program must get its hook and its signal, and save its data. */
    void compareStop(String event, Consumer<Map<Twin, Instance>> stop) {
        Map<Twin, Instance> instances = awaitServing();
        instances.forEach(Twin::giveValue);
        stop.accept(instances);
        compare(event, instances, Twin::awaitFate).forEach((spec, plain) -> {
            assertThat(plain).as(spec.name()).containsEntry(Twin.DATA, "saved").containsEntry(Twin.HOOKS,
                    "postStart, preStop");
            assertThat(plain.get(Twin.EXIT)).as(spec.name()).startsWith(spec.program().exitCode + " ");
            assertThat(plain.get(Twin.REACTIONS)).as(spec.name()).isNotEmpty();
        });
    }

    /** Removes the namespace, and the folders once no pod uses them. The records stay with the logs. */
    @Override
    public void close() {
        try (namespace) {
            Command.run("", Stream.concat(Stream.of("cp", "-r", "-t", System.getProperty("e2e.logs")),
                    twins.stream().map(twin -> twin.records().folder().toString())).toList()).succeeded();
            cluster.client().namespaces().withName(namespace.name()).delete();
            Cluster.await("the twins' pods are gone")
                    .until(() -> twins.stream().allMatch(twin -> namespace.pods(twin.name()).isEmpty()));
            Command.run("", Stream.concat(Stream.of("rm", "-r", scripts.toString()),
                    twins.stream().flatMap(twin -> twin.folders().stream()).map(Path::toString)).toList()).succeeded();
        }
    }

    private <T> Map<Twin, T> forEach(Function<Twin, T> action) {
        try (ExecutorService threads = Executors
                .newThreadPerTaskExecutor(Thread.ofPlatform().name("twin-", 1).factory())) {
            Map<Twin, CompletableFuture<T>> running = new LinkedHashMap<>();
            twins.forEach(twin -> running.put(twin, CompletableFuture.supplyAsync(() -> action.apply(twin), threads)));
            Map<Twin, T> results = new LinkedHashMap<>();
            running.forEach((twin, result) -> results.put(twin, result.join()));
            return results;
        }
    }

    private String manifest(boolean guarded, Function<Twin, String> object) {
        return twins.stream().filter(twin -> twin.isGuarded() == guarded).map(object)
                .collect(Collectors.joining("---\n"));
    }

    private String statefulSet(Twin twin) {
        return """
                apiVersion: apps/v1
                kind: StatefulSet
                metadata: {name: %1$s}
                spec: {replicas: %2$s, serviceName: none, podManagementPolicy: Parallel, selector: {matchLabels: {app: %1$s}}, template: %3$s}
                """
                .formatted(twin.name(), twin.isGuarded() ? 1 + standbys : 1, template(twin));
    }

    private String template(Twin twin) {
        return twin.template(scripts, cluster.nodes().size() > 1);
    }
}
