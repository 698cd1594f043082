package dev.highlander.controlplane.apiserver.fairness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.ownership.time.ManualTime;
import java.time.Duration;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

class BackgroundWorkTest {
    private static final int ALL = BackgroundWork.STEPS_WHEN_IDLE;

    private final ManualTime time = new ManualTime();
    private final BackgroundWork work = new BackgroundWork(time, Duration.ZERO);

    @Test
    void aStepExcludesAllOthersOnlyWhileRequestsArrive() {
        assertFreeDuringStep(work.bulk(), ALL - 1);
        work.requestArrived();
        assertFreeDuringStep(work.bulk(), 0);
        time.pass(BackgroundWork.BUSY_FOR);
        assertFreeDuringStep(work.bulk(), ALL - 1);
    }

    @Test
    void aStepThatHangsDoesNotStopTheOthers() {
        work.requestArrived();
        Runnable hanging = work.enter();
        work.enter().run();
        assertThat(work.free()).isZero();
        hanging.run();
        assertThat(work.free()).isEqualTo(ALL);
    }

    @Test
    void aLongRequestStopsYieldingBeforeItsTimeLimit() {
        Executor request = work.bulk();
        time.pass(BackgroundWork.LONGEST_YIELD);
        work.requestArrived();
        assertFreeDuringStep(request, ALL);
    }

    @Test
    void aStepThatFailsGivesUpItsTurn() {
        assertThatThrownBy(() -> work.bulk().execute(() -> {
            throw new IllegalStateException("rejected");
        })).hasMessage("rejected");
        assertThat(work.free()).isEqualTo(ALL);
    }

    private void assertFreeDuringStep(Executor request, int expected) {
        int[] free = {-1};
        request.execute(() -> free[0] = work.free());
        assertThat(free[0]).isEqualTo(expected);
    }
}
