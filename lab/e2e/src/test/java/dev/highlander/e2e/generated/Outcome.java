package dev.highlander.e2e.generated;

import dev.highlander.e2e.generated.Case.Step;
import java.time.Duration;
import java.util.Optional;

/**
 * What was measured in one step.
 *
 * @param firstLine the number of the guarded workload's heartbeats before the step
 * @param placement where the guarded workload's pods were before the step
 */
record Outcome(Step step, int firstLine, Placement placement, Side guarded, Side twin) {
    /** A pod's location relative to the partitioned node. */
    enum Placement {
        SERVER_ELSEWHERE, STANDBY_ELSEWHERE, ALL_ON_CUT_NODE
    }

    /**
     * One workload's part.
     *
     * @param error the operation's own failure, such as a rejected manifest
     * @param unsettled what was still missing at the timeout
     */
    record Side(Duration outage, Optional<String> error, Optional<String> unsettled) {
        Optional<String> problem() {
            return error.or(() -> unsettled);
        }
    }
}
