package dev.highlander.e2e;

import static dev.highlander.e2e.Cluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.e2e.Twin.Instance;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;

/** Events on one node, for every program with and without the guard. The tests share their pods; the order only saves pod starts. */
@ExtendWith(EndToEnd.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class TwinsTest {
    private static final Duration REACTION_TIMEOUT = Duration.ofSeconds(5);
    /** A real-time signal for which none of the servers has a handler. */
    private static final int UNHANDLED_SIGNAL = 40;

    private final Cluster cluster;
    private final Twins twins;

    TwinsTest(Cluster cluster) {
        this.cluster = cluster;
        this.twins = new Twins(cluster, Twins.ALL_PROGRAMS);
    }

    @BeforeAll
    void start() {
        twins.startInjected(0);
    }

    @AfterAll
    void remove() {
        twins.close();
    }

    @Test
    @Order(1)
    @Tag(EndToEnd.CORE)
    void aProgramStartsWithTheSameEnvironmentDescriptorsAndLimits() {
        twins.compare("start", twins.awaitServing(), (twin, instance) -> {
            Map<String, String> seen = twin.records().given(instance.start());
            seen.put("log", cluster.kubectl("logs -c main -n " + twins.namespace().name(), Cluster.name(instance.pod()))
                    .lines().filter(line -> line.startsWith("written to")).sorted().toList().toString());
            return seen;
        }).values().forEach(plain -> assertThat(plain).containsEntry("variable dotted.name", "a b")
                .containsEntry("descriptor 1", "pipe").containsKeys("SigIgn", "SigBlk", "limit Max open files")
                .containsEntry("log", "[written to /proc/1/fd/1, written to /proc/1/fd/2]"));
    }

    @Test
    @Order(2)
    @Tag(EndToEnd.CORE)
    void everyHandledSignalArrivesUnchanged() {
        twins.compare("signals", twins.awaitServing(), TwinsTest::sendHandledSignals).forEach((spec, plain) -> {
            assertThat(plain).as(spec.name()).containsEntry("program", "runs");
            if (spec.program() != TwinProgram.REDIS) {
                assertThat(plain).as(spec.name()).doesNotContainValue("no reaction");
            }
        });
    }

    @Test
    @Order(3)
    @Tag(EndToEnd.CORE)
    void aCrashedContainerRestartsInItsPod() {
        twins.setStandbys(0);
        Map<Twin, Instance> instances = twins.awaitServing();
        twins.compare("crash", instances, (twin, instance) -> {
            twin.giveValue(instance);
            twin.crash(instance);
            return twin.awaitFate(instance);
        }).values().forEach(plain -> assertThat(plain).containsEntry(Twin.EXIT, "137 Error")
                .containsEntry("pod", "kept").containsEntry("emptyDir", "kept").containsEntry(Twin.DATA, "not saved"));
    }

    @Test
    @Order(4)
    @Tag(EndToEnd.CORE)
    void aDeletionStopsAProgramCleanly() {
        twins.setStandbys(1);
        twins.compareStop("deletion",
                instances -> instances.values()
                        .forEach(instance -> cluster.client().resource(instance.pod()).delete()));
    }

    @Test
    @Order(5)
    void anUpdateStopsAProgramCleanly() {
        String namespace = twins.namespace().name();
        twins.setStandbys(1);
        twins.compareStop("update", _ -> cluster.kubectl("rollout restart statefulset -n " + namespace));
        twins.all().forEach(
                twin -> cluster.kubectl("rollout status --timeout=3m statefulset/" + twin.name() + " -n " + namespace));
    }

    @Test
    @Order(6)
    void aSignalWithoutAHandlerHasItsDefaultAction() {
        twins.compare("unhandled signal", twins.awaitServing(), (twin, instance) -> {
            twin.signal(instance, UNHANDLED_SIGNAL);
            return Map.of("program", happens(() -> twin.process(instance).isEmpty()) ? "stopped" : "runs");
        }).values().forEach(plain -> assertThat(plain).containsEntry("program", "runs"));
    }

    private static Map<String, String> sendHandledSignals(Twin twin, Instance instance) {
        Map<String, String> seen = new TreeMap<>();
        for (int signal : twin.spec().program().handledSignals()) {
            int before = twin.reactionsSince(instance).size();
            if (twin.process(instance).isPresent()) {
                twin.signal(instance, signal);
                seen.put("signal " + signal, happens(() -> twin.reactionsSince(instance).size() > before)
                        ? twin.reactionsSince(instance).get(before)
                        : "no reaction");
            }
        }
        seen.putAll(twin.survival(instance));
        seen.put(Twin.REACTIONS, Integer.toString(twin.reactionsSince(instance).size()));
        return seen;
    }

    private static boolean happens(Callable<Boolean> condition) {
        try {
            await("a reaction").atMost(REACTION_TIMEOUT).pollInterval(Duration.ofMillis(20)).until(condition);
            return true;
        } catch (ConditionTimeoutException _) {
            return false;
        }
    }
}
