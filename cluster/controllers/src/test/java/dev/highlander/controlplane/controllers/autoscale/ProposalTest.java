package dev.highlander.controlplane.controllers.autoscale;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Kubernetes' formula, with the cases of its documentation. */
class ProposalTest {
    private static PodGroups pods(List<String> unready, List<String> missing, long... used) {
        Map<String, Long> counted = new HashMap<>();
        for (int i = 0; i < used.length; i++) {
            counted.put("p" + i, used[i]);
        }
        return new PodGroups(counted, unready, missing);
    }

    private static int average(int current, long target, PodGroups pods) {
        return Proposal.ofAverage(current, target, pods).replicas();
    }

    @Test
    void replicasFollowUsageInProportionAndAreRoundedUp() {
        assertThat(average(1, 100, pods(List.of(), List.of(), 200))).isEqualTo(2);
        assertThat(average(2, 100, pods(List.of(), List.of(), 50, 50))).isEqualTo(1);
        assertThat(average(3, 100, pods(List.of(), List.of(), 150, 150, 150))).isEqualTo(5);
    }

    @Test
    void aTenthAroundTheTargetChangesNothing() {
        assertThat(average(2, 100, pods(List.of(), List.of(), 109, 109))).isEqualTo(2);
        assertThat(average(2, 100, pods(List.of(), List.of(), 91, 91))).isEqualTo(2);
        assertThat(average(2, 100, pods(List.of(), List.of(), 112, 112))).isEqualTo(3);
    }

    @Test
    void aPodOfWhichNothingIsKnownHoldsEveryChangeBack() {
        // A pod without metrics counts as 0 when scaling up, and as its full target when scaling down.
        assertThat(average(3, 100, pods(List.of(), List.of("x"), 300, 300))).isEqualTo(6);
        assertThat(average(3, 100, pods(List.of(), List.of("x"), 120, 120))).isEqualTo(3);
        assertThat(average(4, 100, pods(List.of(), List.of("x"), 20, 20, 20))).isEqualTo(2);
    }

    @Test
    void podsThatOnlyBeginCountAsUsingNothingWhenMoreAreWanted() {
        assertThat(average(3, 100, pods(List.of("x"), List.of(), 200, 200))).isEqualTo(4);
        assertThat(average(3, 100, pods(List.of("x"), List.of(), 40, 40))).isEqualTo(1);
    }

    @Test
    void utilizationIsRelativeToRequests() {
        Proposal proposal = Proposal.ofUtilization(2, 50, pods(List.of(), List.of(), 400, 600),
                Map.of("p0", 500L, "p1", 500L));
        assertThat(proposal.replicas()).isEqualTo(4);
        assertThat(proposal.utilization()).isEqualTo(100);
        assertThat(proposal.average()).isEqualTo(500);
    }
}
