package dev.highlander.workloads.controller;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.custom.RunHistory;
import dev.highlander.workloads.controller.Rollout.State;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class OrderProgressTest {
    private static final Rollout.Failure CRASH = new Rollout.Failure("a/0", "exited with code 3");

    @Test
    void onlyANewProgramThatStaysReadyCounts() {
        Rollout old = rollout("", "old");
        OrderProgress restart = new OrderProgress("restart", old);
        assertThat(restart.observe(old, Duration.ZERO)).isFalse();
        assertThat(restart.observe(old, Duration.ofSeconds(10))).isFalse();
        assertThat(restart.observe(rollout("now", "a/0"), Duration.ofSeconds(11))).isFalse();
        assertThat(restart.observe(rollout("now", "a/1"), Duration.ofSeconds(16))).isFalse();
        assertThat(restart.observe(rollout("now", "a/1"), Duration.ofSeconds(21))).isTrue();
        assertThat(restart.hasFailed()).isFalse();
    }

    @Test
    void aCrashBetweenTwoPollsIsAFailure() {
        OrderProgress restart = new OrderProgress("restart", rollout("", "old"));
        assertThat(restart.observe(rollout("now", "a/1", CRASH), Duration.ZERO)).isTrue();
        assertThat(restart.hasFailed()).isTrue();
        assertThat(restart.message()).isEqualTo(CRASH.message());
        assertThat(restart.output()).containsExactly("no such table");
    }

    @Test
    void aCrashBeforeTheOrderIsNoFailure() {
        Rollout recovered = rollout("", "a/1", CRASH);
        OrderProgress resume = new OrderProgress("resume", recovered);
        assertThat(resume.observe(recovered, Duration.ZERO)).isFalse();
        assertThat(resume.observe(recovered, OrderProgress.MIN_READY)).isTrue();
        assertThat(resume.hasFailed()).isFalse();
    }

    @Test
    void anEarlyExitCountsOnlyIfItIsNewAndTheWorkerHasBeenReady() {
        OrderProgress resume = new OrderProgress("resume", recycled(State.Pending, "a/0"));
        assertThat(resume.observe(recycled(State.Pending, "a/1"), Duration.ZERO)).as("never ready").isFalse();

        resume = new OrderProgress("resume", recycled(State.Ready, "a/0"));
        assertThat(resume.observe(recycled(State.Ready, "a/0"), Duration.ZERO)).isFalse();
        assertThat(resume.observe(recycled(State.Pending, "a/0"), Duration.ofSeconds(1))).as("old").isFalse();
        assertThat(resume.observe(recycled(State.Pending, "a/1"), Duration.ofSeconds(2))).isTrue();
        assertThat(resume.hasFailed()).isFalse();
    }

    @Test
    void onlyAKillSinceTheOrderIsReported() {
        OrderProgress suspend = new OrderProgress("suspend", stopped("earlier"));
        assertThat(suspend.observe(stopped("earlier"), Duration.ZERO)).isTrue();
        assertThat(suspend.wasKilled()).isFalse();
        assertThat(suspend.observe(stopped("later"), Duration.ZERO)).isTrue();
        assertThat(suspend.wasKilled()).isTrue();
    }

    private static Rollout stopped(String killedPod) {
        return new Rollout(true, "", State.Done, "", "", "", List.of(), RunHistory.EMPTY.lastExit(), killedPod);
    }

    private static Rollout recycled(State state, String attempt) {
        return new Rollout(false, "", state, "", "", attempt, List.of(), RunHistory.EMPTY.lastExit(), "");
    }

    private static Rollout rollout(String restartedAt, String attempts, Rollout.Failure... failures) {
        return new Rollout(false, restartedAt, State.Ready, "is ready", attempts, "", List.of(failures),
                new RunHistory.Exit(CRASH.id(), "pod", 3, "", "2027-01-01T00:00:00Z no such table\n"), "");
    }
}
