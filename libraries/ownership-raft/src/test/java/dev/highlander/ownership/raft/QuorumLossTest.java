package dev.highlander.ownership.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.ownership.raft.membership.GroupReport;
import dev.highlander.ownership.raft.state.CommandCodec;
import dev.highlander.ownership.time.ManualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class QuorumLossTest {
    private static final GroupReport EMPTY = new GroupReport.None();
    private static final GroupReport SURVIVOR = log(null, "a", "b", "c");
    private static final Map<String, GroupReport> LOST = Map.of("a", SURVIVOR, "b", EMPTY, "c", EMPTY);

    static List<Map<String, GroupReport>> doubts() {
        return List.of(Map.of("a", SURVIVOR, "b", EMPTY, "c", new GroupReport.Unknown("timeout")),
                Map.of("a", SURVIVOR, "b", EMPTY), Map.of("a", SURVIVOR, "b", EMPTY, "c", SURVIVOR),
                Map.of("a", log("a", "a", "b", "c"), "b", EMPTY, "c", EMPTY),
                Map.of("a", SURVIVOR, "b", EMPTY, "c", EMPTY, "d", log(null, "a", "c", "d")));
    }

    @ParameterizedTest
    @MethodSource("doubts")
    void quorumLossMustBeCertainForFullTtl(Map<String, GroupReport> doubt) {
        QuorumLoss loss = new QuorumLoss(Duration.ofNanos(10));
        assertThat(loss.observe(LOST, 0)).isFalse();
        assertThat(loss.observe(doubt, 10)).isFalse();
        assertThat(loss.observe(LOST, 11)).isFalse();
        assertThat(loss.observe(LOST, 20)).isFalse();
        assertThat(loss.observe(LOST, 21)).isTrue();
    }

    @Test
    void aSurvivorDoesNotBringTheOldGroupsTimeToTheNewOne() {
        ManualTime time = new ManualTime();
        GroupStateMachine machine = new GroupStateMachine("default", "a", CommandCodec.VERSION,
                new GroupStorage("default", Path.of("unused")), time, InstantSource.system());
        time.pass(Duration.ofDays(1));
        machine.reset();
        assertThat(machine.<Long>readState((state, now) -> now)).isZero();
    }

    private static GroupReport log(@Nullable String leader, String... voters) {
        return new GroupReport.Part(3, leader, Set.of(voters), Set.of(), 7);
    }
}
