package dev.highlander.guard.agent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.guard.agent.TakeOverPolicy.Holder;
import dev.highlander.guard.agent.TakeOverPolicy.Probes;
import dev.highlander.guard.agent.TakeOverPolicy.Request;
import dev.highlander.guard.agent.TakeOverPolicy.Situation;
import dev.highlander.guard.agent.TakeOverPolicy.Start;
import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TakeOverPolicyTest implements TimeSource {
    private static final int NEVER = -1;
    private static final Probes READINESS = new Probes(Duration.ofSeconds(30), false);

    private long seconds;
    private Situation situation = new Situation(false, true);
    private final TakeOverPolicy policy = new TakeOverPolicy(false, this);

    @Test
    void aHolderThatServesIsLeftAlone() {
        assertThat(secondsUntilRequest(peer(1, true, true))).isEqualTo(NEVER);
        assertThat(policy.isProven()).isTrue();
    }

    @Test
    void eachHandOverOfAnUnreadyHolderDoublesTheWaitUntilOneHasServedForLong() {
        assertThat(LongStream.rangeClosed(1, 3).map(epoch -> secondsUntilRequest(peer(epoch, false, true))))
                .containsExactly(15L, 30L, 60L);
        assertThat(secondsUntilRequest(peer(4, true, true))).isEqualTo(NEVER);
        assertThat(secondsUntilRequest(peer(4, false, false))).isEqualTo(15);
    }

    @Test
    void aProgramThatStartsGetsTheTimeThatItsProbesAllow() {
        assertThat(secondsUntilRequest(starting(1, true, READINESS))).isEqualTo(NEVER);
        assertThat(secondsUntilRequest(starting(2, true, new Probes(Duration.ofMinutes(20), true)))).isEqualTo(1200);
    }

    @Test
    void aSlowStartDoesNotCountAsTimeForWhichTheHolderHasStayedUnready() {
        assertThat(secondsUntilRequest(starting(1, true, READINESS))).isEqualTo(NEVER);
        assertThat(secondsUntilRequest(peer(1, false, true))).isEqualTo(15);
    }

    @ParameterizedTest
    @CsvSource({"true, true", "false, false"})
    void noHandOverIsRequestedInAPauseOrByAPodThatCannotTakeOver(boolean paused, boolean canTakeOver) {
        situation = new Situation(paused, canTakeOver);
        assertThat(secondsUntilRequest(peer(1, false, true))).isEqualTo(NEVER);
        assertThat(secondsUntilRequest(old(2))).isEqualTo(NEVER);
        assertThat(policy.isCanary()).as("so the rollout keeps the old pod").isTrue();
        assertThat(policy.observeEviction(situation)).isEqualTo(Request.NONE);
    }

    @Test
    void aCanaryAsksAtOnceAndAfterAFailureLeavesTheLeaseToTheOldPod() {
        assertThat(policy.observe(old(1), situation)).isEqualTo(Request.CANARY);
        policy.asked(Request.CANARY);
        assertThat(policy.defers()).isFalse();
        policy.acquired();

        assertThat(policy.defers()).isTrue();
        assertThat(secondsUntilRequest(old(3))).isEqualTo(300);
        assertThat(policy.defers()).as("when it has asked again").isFalse();
        policy.acquired();
        assertThat(secondsUntilRequest(old(5))).isEqualTo(600);
        assertThat(policy.isCanary()).isTrue();

        policy.acquired();
        policy.served(Duration.ZERO);
        assertThat(policy.isCanary()).isFalse();
        assertThat(policy.defers()).isFalse();
    }

    @Test
    void aCanaryThatHasFailedRunsAgainIfNobodyElseTakesTheLease() {
        assertThat(policy.observe(old(1), situation)).isEqualTo(Request.CANARY);
        policy.acquired();
        assertThat(policy.defers()).isTrue();
        seconds += 30;
        assertThat(policy.defers()).isFalse();
    }

    @Test
    void theOldPodTakesTheLeaseBackFromACanaryThatNeedsMuchLongerThanItDidOrWhenItsStartupProbeGivesUp() {
        policy.served(Duration.ofSeconds(20));
        assertThat(secondsUntilRequest(starting(2, false, READINESS))).isEqualTo(85);
        assertThat(secondsUntilRequest(starting(3, false, new Probes(Duration.ofMinutes(1), true)))).isEqualTo(60);
        assertThat(secondsUntilRequest(new Holder(new Start(4, 0), true, true, false, false, READINESS, Duration.ZERO)))
                .isEqualTo(NEVER);
    }

    @ParameterizedTest
    @CsvSource({"5, 55", "200, 445", "86400, 1845"})
    void aStandbyThatHasNeverRunAllowsACanaryTwiceTheStartThatItHasSeen(int readyAfter, int allowed) {
        assertThat(policy.observe(
                new Holder(new Start(1, 0), true, true, true, false, READINESS, Duration.ofSeconds(readyAfter)),
                situation))
                .isEqualTo(Request.NONE);
        assertThat(secondsUntilRequest(starting(2, false, READINESS))).isEqualTo(allowed);
    }

    private static Holder starting(long epoch, boolean sameRevision, Probes probes) {
        return new Holder(new Start(epoch, 0), false, false, sameRevision, false, probes, Duration.ZERO);
    }

    private static Holder peer(long epoch, boolean serves, boolean hasServed) {
        return new Holder(new Start(epoch, 0), serves, hasServed, true, false, READINESS, Duration.ZERO);
    }

    private static Holder old(long epoch) {
        return new Holder(new Start(epoch, 0), true, true, false, true, READINESS, Duration.ZERO);
    }

    private long secondsUntilRequest(Holder holder) {
        for (long start = seconds; seconds - start < 2000; seconds++) {
            Request request = policy.observe(holder, situation);
            if (request != Request.NONE) {
                policy.asked(request);
                return seconds - start;
            }
        }
        return NEVER;
    }

    @Override
    public long nanos() {
        return Duration.ofSeconds(seconds).toNanos();
    }

    @Override
    public Cancellable after(Duration delay, Runnable action) {
        throw new UnsupportedOperationException();
    }
}
