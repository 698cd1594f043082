package dev.highlander.e2e;

import static dev.highlander.e2e.Cluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.DURATION;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * The documented install loses a node in each of its roles. Every node has a guarded StatefulSet and an unguarded twin, each with a client. The API server
 * runs on no node here, so its loss is played by dropping all packets that nodes and pods send to it. Prints figures for {@code docs/measurements/failover-benchmark.md}.
 */
@ExtendWith(EndToEnd.class)
@Tag(EndToEnd.THREE_NODES)
@Isolated
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class MachineLossTest {
    /** More than two leases, and less than Kubernetes takes to notice. */
    private static final Duration CUT = Duration.ofSeconds(35);
    /** A client on a busy machine misses a few responses. A restart, or a pod that is out of its Service, takes longer. */
    private static final Duration UNDISTURBED = Duration.ofSeconds(5);
    private static final String THIRD = "node-3";

    private final InstantSource clock = InstantSource.system();
    private final Cluster cluster;
    private final Controllers controllers;
    @AutoClose
    private final TestNamespace namespace;
    private final List<Program> programs = new ArrayList<>();
    private Instant reconnected = Instant.EPOCH;

    private record Program(String name, String home, boolean guarded, Witness witness) {}

    MachineLossTest(Cluster cluster) {
        this.cluster = cluster;
        this.controllers = Release.installAsDocumented(cluster).controllers();
        this.namespace = new TestNamespace(cluster, "machine-loss");
    }

    @Test
    void survivesLossOfAnyOneOfThreeNodes() {
        loseEachRole();
        String node = standbyNode();
        deploy(Collections.nCopies(7, node), true);
        lose(node, false);
    }

    @Test
    void survivesLossOfNonApiServerNodeOfTwoAndSpreadsToThird() {
        cluster.kubectl("drain " + THIRD + " --delete-emptydir-data --timeout=3m");
        cluster.script("kill", List.of(THIRD));
        try {
            cluster.kubectl("delete node " + THIRD);
            loseEachRole();
        } finally {
            cluster.script("boot", List.of(THIRD));
        }
        await("the third node").until(() -> cluster.nodes().contains(THIRD));
        controllers.awaitSpread();
        cluster.awaitWitnesses(namespace.name(), 3);
    }

    @Test
    void witnessesAreReachedWithoutUdp() {
        List<String> nodes = cluster.nodes();
        dropping("forward", "udp dport 24816", () -> {
            deploy(nodes, true);
            lose(controllers.leaderNode(), false);
            lose(standbyNode(), true);
        });
    }

    @Test
    void aHolderWithADeadKubeletRunsOnUntilItsPlaceholderHasGotANode() {
        deploy(List.of(THIRD), true);
        settle();
        Witness witness = programs.getFirst().witness;
        cluster.script("freeze", List.of(THIRD));
        try {
            cluster.onlyOn(THIRD, () -> {
                await("an unschedulable placeholder").until(() -> placeholders().contains("Unschedulable"));
                long beats = witness.beatsOfTheFirst();
                await("the holder runs on").until(() -> witness.beatsOfTheFirst() > beats + 30);
            });
            await("a successor, and no placeholder").until(() -> witness.starts() == 2 && placeholders().isBlank());
        } finally {
            cluster.script("thaw", List.of(THIRD));
        }
        assertThat(witness.overlaps()).isZero();
    }

    private void loseEachRole() {
        deploy(cluster.nodes(), true);
        deploy(cluster.nodes(), false);
        for (boolean withApiServer : List.of(false, true)) {
            settle();
            lose(standbyNode(), withApiServer);
            settle();
            lose(controllers.leaderNode(), withApiServer);
        }
    }

    private void deploy(List<String> homes, boolean guarded) {
        StringBuilder manifest = new StringBuilder();
        for (String home : homes) {
            Program program = new Program("app" + programs.size(), home, guarded, new Witness(cluster));
            programs.add(program);
            manifest.append(EpochService.statefulSet(program.name, program.witness, home));
        }
        cluster.apply(namespace.name(), guarded ? namespace.inject(manifest.toString()) : manifest.toString());
    }

    /** Waits until every program serves from its own node, and has all the witnesses that it can have. */
    private void settle() {
        awaitNodeHeartbeats();
        controllers.awaitSpread();
        await("no node is marked")
                .until(() -> cluster.pods(namespace.name(), "highlander.plexobject.io/lost-node").isEmpty());
        for (Program program : programs) {
            await(program.name + " is on " + program.home).until(() -> {
                awayFromHome(program).forEach(pod -> cluster.client().resource(pod).delete());
                return awayFromHome(program).isEmpty() && service(program).request().isPresent();
            });
        }
        cluster.awaitWitnesses(namespace.name(), cluster.nodes().size() == 3 ? 3 : 1);
    }

    /**
     * A kubelet takes some seconds to renew its Lease after an outage of the API server. If the next outage began before that, the two would
     * add up: Kubernetes would mark a healthy node as not ready, and take its pods out of their Services, guarded or not.
     */
    private void awaitNodeHeartbeats() {
        await("a recent heartbeat of each node").until(() -> cluster.nodes().stream()
                .map(node -> cluster.client().leases().inNamespace("kube-node-lease").withName(node).require())
                .allMatch(lease -> lease.getSpec().getRenewTime().toInstant().isAfter(reconnected)));
    }

    private void lose(String node, boolean withApiServer) {
        settle();
        int nodes = cluster.nodes().size();
        String roles = (node.equals(controllers.leaderNode()) ? "leader" : "standby controller")
                + (withApiServer ? ", API server" : "");
        List<Program> lost = programs(true, node::equals);
        List<Program> bystanders = programs(true, home -> !home.equals(node));
        List<Integer> starts = starts(bystanders);
        // The API server runs on no node here, so doctor cannot foresee its loss.
        Map<String, String> predicted = withApiServer ? Map.of() : predict(node);
        Map<String, String> observed = new HashMap<>();
        List<Integer> startsBefore = starts(programs);
        Map<Program, ServiceClient> clients = new HashMap<>();
        programs.forEach(program -> clients.put(program, new ServiceClient(service(program))));
        try {
            awaitResponses(clients.values());
            String scheduled = cut(node, withApiServer, lost, clients,
                    () -> observed.putAll(observe(node, startsBefore)));
            awaitResponses(clients.values());
            System.out.printf(
                    "%d nodes, lost with %d holders: %s | scheduled %s | holder %s, twin %s | bystander %s, twin %s%n",
                    nodes, lost.size(), roles, scheduled, gap(lost, clients),
                    gap(programs(false, node::equals), clients),
                    gap(bystanders, clients), gap(programs(false, home -> !home.equals(node)), clients));
        } finally {
            clients.values().forEach(ServiceClient::close);
        }
        assertThat(programs).allSatisfy(program -> assertThat(program.witness.overlaps()).isZero());
        assertThat(observed).as("what happened, against doctor --node").isEqualTo(predicted);
        if (nodes == 3 || !withApiServer) {
            assertThat(starts(bystanders)).as("starts on the other nodes").isEqualTo(starts);
            assertThat(bystanders).allSatisfy(program -> assertThat(clients).extractingByKey(program)
                    .extracting(ServiceClient::longestGap, DURATION).as("outage of " + program.name)
                    .isLessThan(UNDISTURBED));
        }
    }

    /** The outcomes that {@code doctor --node} gives for this test's programs, by their names. */
    private Map<String, String> predict(String node) {
        System.out.println(controllers.highlander("doctor --node " + node));
        return cluster.client().getKubernetesSerialization()
                .unmarshal(controllers.highlander("doctor -o json --node " + node), JsonNode.class).path("workloads")
                .valueStream()
                .filter(each -> each.path("namespace").asText().equals(namespace.name()))
                .collect(Collectors.toMap(each -> each.path("name").asText(), each -> each.path("outcome").asText()));
    }

    /** The outcomes at the end of a cut. A program that has run on undisturbed has none. */
    private Map<String, String> observe(String node, List<Integer> startsBefore) {
        Map<String, String> outcomes = new TreeMap<>();
        for (Program program : programs) {
            boolean restarted = program.witness.starts() > startsBefore.get(programs.indexOf(program));
            if (program.home.equals(node)) {
                outcomes.put(program.name, restarted && !awayFromHome(program).isEmpty() ? "moves" : "stays-down");
            } else if (restarted) {
                outcomes.put(program.name, "stops");
            }
        }
        System.out.println("Observed: " + outcomes);
        return outcomes;
    }

    /** Returns after how long the last replacement had a node. */
    private String cut(String node, boolean withApiServer, List<Program> lost, Map<Program, ServiceClient> clients,
            Runnable afterFailover) {
        cluster.script("cut", List.of(node));
        Instant began = clock.instant();
        Runnable waitOut = () -> await("the end of the cut").until(() -> clock.instant().isAfter(began.plus(CUT)));
        try {
            if (withApiServer) {
                dropping("input", "ip saddr != " + Cluster.NODE_ADDRESS + " iifname != lo tcp dport 6443", waitOut);
                return "none";
            }
            await("replacements").pollInterval(Duration.ofMillis(50))
                    .until(() -> lost.stream().noneMatch(program -> awayFromHome(program).isEmpty()));
            String scheduled = seconds(Duration.between(began, clock.instant()));
            awaitResponses(lost.stream().map(clients::get).toList());
            waitOut.run();
            afterFailover.run();
            return scheduled;
        } finally {
            cluster.script("reconnect", List.of(node));
            reconnected = clock.instant();
        }
    }

    /** All packets between nodes pass the network namespace of the control plane, in which the tests run. */
    private static void dropping(String hook, String packets, Runnable action) {
        String table = "inet loss-" + hook;
        Command.run(
                "table %s { chain drops { type filter hook %s priority 0; %s drop; }; }%n".formatted(table, hook,
                        packets),
                List.of("nft", "-f", "-")).succeeded();
        try {
            action.run();
        } finally {
            Command.run("", List.of("nft", "delete table " + table)).succeeded();
        }
    }

    private String standbyNode() {
        return DiskCluster.otherThan(controllers.leaderNode());
    }

    private String placeholders() {
        return cluster.kubectl("get pods -l highlander.plexobject.io/lost-node=placeholder -n " + namespace.name(),
                "-o",
                "jsonpath={.items[*].metadata.name} {.items[*].status.conditions[*].reason}");
    }

    private List<Program> programs(boolean guarded, Predicate<String> home) {
        return programs.stream().filter(program -> program.guarded == guarded && home.test(program.home)).toList();
    }

    private List<Pod> awayFromHome(Program program) {
        return namespace.pods(program.name).stream()
                .filter(pod -> pod.getSpec().getNodeName() != null && !program.home.equals(pod.getSpec().getNodeName()))
                .toList();
    }

    private EpochService service(Program program) {
        return new EpochService(cluster, namespace.name(), program.name);
    }

    private static List<Integer> starts(List<Program> some) {
        return some.stream().map(program -> program.witness.starts()).toList();
    }

    private static void awaitResponses(Collection<ServiceClient> clients) {
        for (ServiceClient client : clients) {
            int before = client.responses();
            await("a response").pollInterval(Duration.ofMillis(50)).until(() -> client.responses() > before);
        }
    }

    private static String gap(List<Program> some, Map<Program, ServiceClient> clients) {
        return some.stream().map(clients::get).map(ServiceClient::longestGap).max(Comparator.naturalOrder())
                .map(MachineLossTest::seconds).orElse("none");
    }

    private static String seconds(Duration duration) {
        return String.format(Locale.ROOT, "%.1f s", duration.toMillis() / 1000.0);
    }
}
