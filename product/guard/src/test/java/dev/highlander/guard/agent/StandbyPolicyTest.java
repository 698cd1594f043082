package dev.highlander.guard.agent;

import static org.assertj.core.api.Assertions.assertThat;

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
            # stopped, guarded, revision, edited, proven, holder failed, at once, after a minute
            false, true,  one, false, true,  false, true,  true
            false, true,  one, false, false, true,  false, true
            false, true,  two, false, true,  false, false, true
            false, true,  two, false, true,  true,  true,  true
            false, true,  one, true,  true,  false, false, true
            false, false, '',  true,  true,  false, true,  true
            true,  false, '',  false, true,  true,  false, false
            """)
    void whenAStandbyTakesAFreeLease(boolean stopped, boolean guarded, String revision, boolean edited, boolean proven,
            boolean holderFailed, boolean atOnce, boolean later) {
        policy.observe(new Primary(stopped, guarded, revision, edited), OWN);
        assertThat(policy.mayTake(proven, holderFailed)).isEqualTo(atOnce);
        now = Duration.ofMinutes(1);
        assertThat(policy.mayTake(proven, holderFailed)).isEqualTo(later);
        assertThat(policy.whyUnready(proven).isPresent()).isEqualTo(stopped || !proven);
    }

    @Test
    void anOldRevisionNeverComesBackAfterTheNewOneHasServedUnlessTheChangeIsUndone() {
        policy.observe(new Primary(false, true, OWN, true), OWN);
        policy.observeHolder(true);
        now = Duration.ofHours(1);
        assertThat(policy.mayTake(true, true)).isFalse();
        assertThat(policy.whyUnready(true)).get().asString().contains("apply");

        policy.observe(new Primary(false, true, OWN, false), OWN);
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
