package dev.highlander.guard.agent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.guard.internal.pod.StandbyObject.Guard;
import dev.highlander.guard.internal.pod.StandbyObject.Primary;
import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StandbyPolicyTest implements TimeSource {
    private static final String OWN = "one";

    private final StandbyPolicy policy = new StandbyPolicy(this);
    private Duration now = Duration.ZERO;

    @ParameterizedTest
    @CsvSource(textBlock = """
            # stopped, guard, revision, edited, proven, holder failed, at once, after a minute
            false, INJECTED, one, false, true,  false, true,  true
            false, INJECTED, one, false, false, true,  false, true
            false, INJECTED, two, false, true,  false, false, true
            false, INJECTED, two, false, true,  true,  true,  true
            false, INJECTED, two, false, false, true,  false, false
            false, INJECTED, one, true,  true,  false, false, true
            false, INJECTED, one, true,  false, true,  false, false
            false, NONE,     '',  true,  true,  false, true,  true
            false, NONE,     '',  true,  false, true,  false, false
            false, LABEL,    '',  true,  true,  true,  false, false
            true,  NONE,     '',  false, true,  true,  false, false
            """)
    void whenAStandbyTakesAFreeLease(boolean stopped, Guard guard, String revision, boolean edited, boolean proven,
            boolean holderFailed, boolean atOnce, boolean later) {
        policy.observe(new Primary(stopped, guard, revision, edited), OWN);
        assertThat(policy.mayTake(proven, holderFailed)).isEqualTo(atOnce);
        now = Duration.ofMinutes(1);
        assertThat(policy.mayTake(proven, holderFailed)).isEqualTo(later);
        assertThat(policy.whyUnready(proven).isPresent()).isEqualTo(!later || !proven);
    }

    @Test
    void anOldRevisionNeverComesBackAfterTheNewOneHasServedUnlessTheChangeIsUndone() {
        policy.observe(new Primary(false, Guard.INJECTED, OWN, true), OWN);
        policy.observeHolder(true);
        now = Duration.ofHours(1);
        assertThat(policy.mayTake(true, true)).isFalse();
        assertThat(policy.whyUnready(true)).get().asString().contains("apply");

        policy.observe(new Primary(false, Guard.INJECTED, OWN, false), OWN);
        assertThat(policy.mayTake(true, false)).isTrue();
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
