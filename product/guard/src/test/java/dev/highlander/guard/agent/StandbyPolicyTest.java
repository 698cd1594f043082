package dev.highlander.guard.agent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.guard.agent.StandbyPolicy.Facts;
import dev.highlander.guard.agent.StandbyPolicy.Standing;
import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StandbyPolicyTest implements TimeSource {
    private final StandbyPolicy policy = new StandbyPolicy(() -> this.proven, this);
    private boolean proven = true;
    private Duration now = Duration.ZERO;

    @ParameterizedTest
    @CsvSource(textBlock = """
            # standing, outdated, proven, holder failed, at once, after a minute
            CURRENT,   false, true,  false, true,  true
            CURRENT,   false, false, true,  false, true
            CURRENT,   true,  true,  true,  false, false
            CHANGED,   false, true,  false, false, true
            CHANGED,   false, true,  true,  true,  true
            CHANGED,   false, false, true,  false, true
            CHANGED,   true,  true,  true,  false, false
            UNGUARDED, false, true,  false, true,  true
            UNGUARDED, false, false, true,  false, false
            UNGUARDED, true,  true,  true,  false, false
            LABELLED,  false, true,  true,  false, false
            STOPPED,   false, true,  true,  false, false
            """)
    void aStandbyTakesAFreeLeaseAtOnceLaterOrNeverDependingOnItsRevision(Standing standing, boolean outdated,
            boolean seenServing,
            boolean holderFailed, boolean atOnce, boolean later) {
        proven = seenServing;
        Facts facts = new Facts(standing, outdated);
        assertThat(policy.takesLeaseNow(facts, holderFailed)).isEqualTo(atOnce);
        now = Duration.ofMinutes(1);
        assertThat(policy.takesLeaseNow(facts, holderFailed)).isEqualTo(later);
        assertThat(policy.whyUnready().isPresent()).isEqualTo(!later || !proven);
    }

    @Test
    void anEditThatKeepsTheImageExcludesAStandbyOnceItHasServedUnlessItIsUndone() {
        Facts edited = new Facts(Standing.CHANGED, false);
        policy.observe(edited);
        policy.observeHolder(true);
        now = Duration.ofHours(1);
        assertThat(policy.takesLeaseNow(edited, true)).isFalse();
        assertThat(policy.whyUnready()).get().asString().contains("apply", "kubectl edit");

        assertThat(policy.takesLeaseNow(new Facts(Standing.CURRENT, false), false)).isTrue();
    }

    @Override
    public long nanos() {
        return now.toNanos();
    }

    @Override
    public Cancellable after(Duration delay, Runnable action) {
        throw new AssertionError("the policy sets no timer");
    }
}
