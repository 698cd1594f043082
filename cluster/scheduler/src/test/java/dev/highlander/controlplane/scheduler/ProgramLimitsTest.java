package dev.highlander.controlplane.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.host.HostProgram;
import dev.highlander.host.ProgramLimits;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import java.time.Duration;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class ProgramLimitsTest {
    private static final Consumer<PodBuilder> CONTAINER = World.label("app", "container");
    private static final Consumer<PodBuilder> WORKER = selecting(HostProgram.NODE_LABEL);
    private static final Consumer<PodBuilder> RUN = WORKER.andThen(World.label("batch.kubernetes.io/job-name", "job"));
    private static final Consumer<PodBuilder> FAILOVER = selecting(HostProgram.FAILOVER_NODE_LABEL);

    private final World world = new World();
    private int created;

    @Test
    void aServerTakesAThousandWorkersAndStillRunsJobsAndContainers() {
        server(ProgramLimits.DEFAULT);

        assertThat(placed(1001, WORKER)).isEqualTo(1000);
        assertThat(placed(101, RUN)).isEqualTo(100);
        assertThat(placed(111, CONTAINER)).isEqualTo(110);
        assertThat(next(WORKER)).contains("1 Too many host programs (the limit is 1000; raise it with --max-programs)");
        assertThat(next(CONTAINER)).contains("1 Too many pods");
    }

    @Test
    void programsWithFailoverHaveALimitOfTheirOwn() {
        server(new ProgramLimits(20, 5));

        assertThat(placed(6, WORKER.andThen(FAILOVER))).isEqualTo(5);
        assertThat(placed(2, RUN.andThen(FAILOVER))).isEqualTo(1);
        assertThat(next(RUN.andThen(FAILOVER)))
                .contains("with failover (the limit is 5; raise it with --max-failover-programs)");
        assertThat(placed(16, WORKER)).isEqualTo(15);
    }

    @Test
    void runsMayTakeEveryPlace() {
        server(new ProgramLimits(10, 10));

        assertThat(placed(12, RUN)).isEqualTo(11);
        assertThat(placed(1, WORKER)).isZero();
    }

    @Test
    void aLoweredLimitForFailoverKeepsOutNoOtherProgram() {
        server(new ProgramLimits(10, 5));
        assertThat(placed(5, WORKER.andThen(FAILOVER))).isEqualTo(5);

        server(new ProgramLimits(10, 1));

        assertThat(next(WORKER)).isEqualTo("a");
    }

    @Test
    void aWaitingWorkerStartsWhenAnotherEndsOrTheLimitIsRaised() {
        server(new ProgramLimits(1, 1));
        assertThat(placed(3, WORKER)).isEqualTo(1);

        world.planner.gone("uid-p1", world.time.nanos());
        world.time.advance(Duration.ofSeconds(11));
        assertThat(world.settle().values()).containsOnlyOnce("a");

        server(new ProgramLimits(2, 1));
        world.time.advance(Duration.ofSeconds(11));
        assertThat(world.settle().values()).containsExactly("a");
    }

    @Test
    void aServerThatStatesNoLimitsCountsProgramsAsPods() {
        world.node("a", ProgramLimitsTest::acceptPrograms);

        assertThat(placed(10, CONTAINER)).isEqualTo(10);
        assertThat(placed(101, WORKER)).isEqualTo(100);
        assertThat(next(WORKER)).contains("1 Too many pods");
    }

    private void server(ProgramLimits limits) {
        world.node("a", node -> {
            acceptPrograms(node);
            limits.asResources().forEach((name, limit) -> node.editStatus()
                    .addToAllocatable(name, new Quantity(limit.toString())).endStatus());
        });
    }

    private static void acceptPrograms(NodeBuilder node) {
        node.editMetadata().addToLabels(HostProgram.NODE_LABEL, "true")
                .addToLabels(HostProgram.FAILOVER_NODE_LABEL, "true").endMetadata();
    }

    private long placed(int count, Consumer<PodBuilder> kind) {
        for (int i = 0; i < count; i++) {
            world.pod("p" + ++created, kind);
        }
        return world.settle().values().stream().filter("a"::equals).count();
    }

    private String next(Consumer<PodBuilder> kind) {
        String name = "p" + ++created;
        return world.pod(name, kind).settle().getOrDefault(name, "");
    }

    private static Consumer<PodBuilder> selecting(String label) {
        return pod -> pod.editSpec().addToNodeSelector(label, "true").endSpec();
    }
}
