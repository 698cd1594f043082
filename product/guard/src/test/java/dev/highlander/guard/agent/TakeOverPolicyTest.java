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
    // Times are in seconds.
    private static final int NEVER = -1;
    private static final long UNREADY_TIMEOUT = 15;
    private static final long CANARY_RETRY = 300;
    /** What a canary gets beyond twice the time that the old revision needed to start. */
    private static final long CANARY_MARGIN = 45;
    private static final Probes READINESS = new Probes(Duration.ofSeconds(30), false);

    /** The holder's revision, compared with that of the standby whose policy is tested. */
    private enum Revision {
        OLDER, SAME, NEWER
    }

    private enum Program {
        STARTING, SERVING, NO_LONGER_READY
    }

    private long seconds;
    private Situation situation = new Situation(false, true);
    private final TakeOverPolicy policy = new TakeOverPolicy(false, this);

    @Test
    void aHolderThatServesIsLeftAlone() {
        assertThat(secondsUntilRequest(holder(1, Revision.SAME, Program.SERVING))).isEqualTo(NEVER);
        assertThat(policy.isProven()).isTrue();
    }

    @Test
    void eachHandOverOfAnUnreadyHolderDoublesTheWaitUntilOneHasServedForLong() {
        assertThat(LongStream.rangeClosed(1, 3)
                .map(epoch -> secondsUntilRequest(holder(epoch, Revision.SAME, Program.NO_LONGER_READY))))
                .containsExactly(UNREADY_TIMEOUT, 2 * UNREADY_TIMEOUT, 4 * UNREADY_TIMEOUT);
        assertThat(secondsUntilRequest(holder(4, Revision.SAME, Program.SERVING))).isEqualTo(NEVER);
        assertThat(secondsUntilRequest(holder(4, Revision.SAME, Program.STARTING))).isEqualTo(UNREADY_TIMEOUT);
    }

    @Test
    void aProgramThatStartsGetsTheTimeThatItsProbesAllow() {
        assertThat(secondsUntilRequest(holder(1, Revision.SAME, Program.STARTING))).isEqualTo(NEVER);
        assertThat(secondsUntilRequest(startingWithStartupProbe(2, Revision.SAME, Duration.ofMinutes(20))))
                .isEqualTo(20 * 60);
    }

    @Test
    void aSlowStartDoesNotCountAsTimeForWhichTheHolderHasStayedUnready() {
        assertThat(secondsUntilRequest(holder(1, Revision.SAME, Program.STARTING))).isEqualTo(NEVER);
        assertThat(secondsUntilRequest(holder(1, Revision.SAME, Program.NO_LONGER_READY))).isEqualTo(UNREADY_TIMEOUT);
    }

    @ParameterizedTest
    @CsvSource(useHeadersInDisplayName = true, value = {"paused, canTakeOver", "true, true", "false, false"})
    void noHandOverIsRequestedInAPauseOrByAPodThatCannotTakeOver(boolean paused, boolean canTakeOver) {
        situation = new Situation(paused, canTakeOver);
        assertThat(secondsUntilRequest(holder(1, Revision.SAME, Program.NO_LONGER_READY))).isEqualTo(NEVER);
        assertThat(secondsUntilRequest(holder(2, Revision.OLDER, Program.SERVING))).isEqualTo(NEVER);
        assertThat(policy.isCanary()).as("so the rollout keeps the old pod").isTrue();
        assertThat(policy.observeEviction(situation)).isEqualTo(Request.NONE);
    }

    @Test
    void aCanaryAsksAtOnceAndAfterAFailureLeavesTheLeaseToTheOldPod() {
        assertThat(policy.observe(holder(1, Revision.OLDER, Program.SERVING), situation)).isEqualTo(Request.CANARY);
        policy.asked(Request.CANARY);
        assertThat(policy.defers()).isFalse();
        policy.acquired();

        assertThat(policy.defers()).isTrue();
        assertThat(secondsUntilRequest(holder(3, Revision.OLDER, Program.SERVING))).isEqualTo(CANARY_RETRY);
        assertThat(policy.defers()).as("when it has asked again").isFalse();
        policy.acquired();
        assertThat(secondsUntilRequest(holder(5, Revision.OLDER, Program.SERVING))).isEqualTo(2 * CANARY_RETRY);
        assertThat(policy.isCanary()).isTrue();

        policy.acquired();
        policy.served(Duration.ZERO);
        assertThat(policy.isCanary()).isFalse();
        assertThat(policy.defers()).isFalse();
    }

    @Test
    void aCanaryThatHasFailedRunsAgainIfNobodyElseTakesTheLease() {
        assertThat(policy.observe(holder(1, Revision.OLDER, Program.SERVING), situation)).isEqualTo(Request.CANARY);
        policy.acquired();
        assertThat(policy.defers()).isTrue();
        seconds += 30;
        assertThat(policy.defers()).isFalse();
    }

    @Test
    void theOldPodTakesTheLeaseBackFromACanaryThatNeedsMuchLongerThanItDidOrWhenItsStartupProbeGivesUp() {
        policy.served(Duration.ofSeconds(20));
        assertThat(secondsUntilRequest(holder(2, Revision.NEWER, Program.STARTING))).isEqualTo(CANARY_MARGIN + 2 * 20);
        assertThat(secondsUntilRequest(startingWithStartupProbe(3, Revision.NEWER, Duration.ofMinutes(1))))
                .isEqualTo(60);
        assertThat(secondsUntilRequest(holder(4, Revision.NEWER, Program.SERVING)))
                .isEqualTo(NEVER);
    }

    @ParameterizedTest
    @CsvSource({"5, 5", "200, 200", "86400, 900"}) // a start counts as 15 minutes at most
    void aStandbyThatHasNeverRunAllowsACanaryTwiceTheStartThatItHasSeen(int readyAfter, long countedStart) {
        assertThat(policy.observe(
                holder(1, Revision.SAME, Program.SERVING, READINESS, Duration.ofSeconds(readyAfter)),
                situation))
                .isEqualTo(Request.NONE);
        assertThat(secondsUntilRequest(holder(2, Revision.NEWER, Program.STARTING)))
                .isEqualTo(CANARY_MARGIN + 2 * countedStart);
    }

    private static Holder holder(long epoch, Revision revision, Program program) {
        return holder(epoch, revision, program, READINESS, Duration.ZERO);
    }

    private static Holder startingWithStartupProbe(long epoch, Revision revision, Duration limit) {
        boolean enforcedByStandby = true;
        return holder(epoch, revision, Program.STARTING, new Probes(limit, enforcedByStandby), Duration.ZERO);
    }

    private static Holder holder(long epoch, Revision revision, Program program, Probes probes, Duration heldFor) {
        boolean serves = program == Program.SERVING;
        boolean hasServed = program != Program.STARTING;
        boolean sameRevision = revision == Revision.SAME;
        boolean outdated = revision == Revision.OLDER;
        return new Holder(new Start(epoch, 0), serves, hasServed, sameRevision, outdated, probes, heldFor);
    }

    /** Shows the policy this holder once a second, until it makes a request. */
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
