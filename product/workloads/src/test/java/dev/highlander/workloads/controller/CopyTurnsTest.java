package dev.highlander.workloads.controller;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The leader replaces copies in turn. Closing the cluster checks that no number ran twice at once. */
@Timeout(180)
@Tag("integration")
class CopyTurnsTest {
    private static final Duration PROOF = Duration.ofSeconds(7);

    @AutoClose
    private final WorkloadCluster cluster = new WorkloadCluster();

    private String fields = "suspend: false";

    CopyTurnsTest() throws InterruptedException {}

    @Test
    void aBrokenReleaseStopsOneCopyAlsoUnderTheNextLeaderAndItsCorrectionReachesAll() {
        start(8);
        configure(8, "broken");
        awaitRunning("broken", 1);
        for (int failure = 0; failure < 2; failure++) {
            awaitRunning("broken", 1);
            cluster.kubelet.exit(running("broken").getFirst(), 1);
        }
        cluster.until("the wait of another copy fails", () -> rollout(8).state() == Rollout.State.Failed);
        assertThat(rollout(8).message()).contains("until w-1 works (0 of 8 copies are replaced); w-1 has failed");
        assertThat(cluster.leader().queries().reports("w-8").getFirst().details()).containsEntry("note",
                rollout(8).message());

        cluster.stopLeader();
        cluster.pass(PROOF);
        cluster.lead();
        cluster.idle();
        assertThat(running("old")).hasSize(7);
        assertThat(cluster.status("w-8").healthy()).isTrue();

        configure(8, "new");
        for (int replaced : List.of(1, 3, 5, 7, 8)) {
            awaitRunning("new", replaced);
            cluster.idle();
            assertThat(running("old")).hasSize(8 - replaced);
            cluster.pass(PROOF);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"guard: {enabled: false}", "command: [app], guard: {}"})
    void aRestartBeginsWithOneCopyAndASuspensionReachesAll(String guard) {
        fields = guard;
        start(8);
        IntStream.rangeClosed(1, 8).forEach(number -> cluster.leader().orders().restart(key(number)));
        cluster.until("the first has restarted", () -> cluster.kubelet.started("old 1").size() == 2);
        cluster.idle();
        assertThat(cluster.kubelet.started("old 2")).hasSize(1);

        IntStream.rangeClosed(1, 8).forEach(number -> cluster.leader().orders().suspend(key(number)));
        awaitRunning("old", 0);
    }

    @Test
    void onlyAnEditOfBothNumberAndSpecReplacesAllTogether() {
        start(3);
        configure(4, "old");
        awaitRunning("old", 4);
        cluster.idle();
        configure(4, "new");
        awaitRunning("new", 1);
        cluster.idle();
        assertThat(running("old")).hasSize(3);

        configure(5, "new");
        awaitRunning("new", 2);
        cluster.idle();
        assertThat(running("old")).as("after a change of the number alone").hasSize(3);

        configure(6, "last");
        awaitRunning("last", 6);
    }

    private void start(int copies) {
        configure(copies, "old");
        cluster.lead();
        awaitRunning("old", copies);
        cluster.pass(PROOF);
    }

    private void configure(int copies, String release) {
        cluster.configure(Workloads
                .copies("{name: w, " + fields + ", copies: " + copies + ", image: app, args: ['" + release
                        + " $(HIGHLANDER_COPY)']}")
                .toArray(Workload[]::new));
    }

    private void awaitRunning(String release, int count) {
        cluster.until(count + " of " + release + " run", () -> running(release).size() == count);
    }

    private List<Pod> running(String release) {
        return IntStream.rangeClosed(1, 8).boxed()
                .flatMap(number -> cluster.kubelet.running(release + " " + number).stream()).toList();
    }

    private Rollout rollout(int number) {
        return cluster.leader().queries().progress(key(number)).rollout();
    }

    private static WorkloadKey key(int number) {
        return new WorkloadKey(WorkloadKind.PROCESS, "default", "w-" + number);
    }
}
