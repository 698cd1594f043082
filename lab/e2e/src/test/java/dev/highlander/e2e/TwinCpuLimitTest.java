package dev.highlander.e2e;

import static dev.highlander.e2e.Cluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.e2e.Twin.Instance;
import dev.highlander.e2e.Twin.Spec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The gate shares the program's CPU limit, and must not lose a healthy program's lease while it is throttled. */
@ExtendWith(EndToEnd.class)
class TwinCpuLimitTest {
    private static final Duration THREE_LEASES = Duration.ofSeconds(45);

    @Test
    void aProgramKeepsRunningBeside200BusyProcesses(Cluster cluster) {
        List<Spec> specs = Stream.of(TwinProgram.values()).map(program -> new Spec(program.id(), program,
                "resources: {requests: {cpu: 20m}, limits: {cpu: 100m}},", 200)).toList();
        try (Twins twins = new Twins(cluster, specs)) {
            twins.startInjected(0);
            Map<Twin, Instance> instances = twins.awaitServing();

            twins.compare("CPU limit", instances, (twin, instance) -> {
                twin.records().write("busy", "");
                try {
                    await("busy processes in " + twin.name()).until(() -> twin.records().has("busy-started"));
                    await("the end of the load").pollDelay(THREE_LEASES).until(() -> true);
                    return twin.survival(instance);
                } finally {
                    twin.records().delete("busy");
                }
            }).values().forEach(plain -> assertThat(plain).containsEntry("program", "runs"));
        }
    }
}
