package dev.highlander.e2e.generated;

import dev.highlander.e2e.generated.Outcome.Placement;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** How long the guarded workload's client may go unserved in a step: as long as the twin's and 5 s more, but for the exceptions in one table. */
final class OutageLimit {
    /** The default, which the cases use. */
    static final Duration LEASE = Duration.ofSeconds(15);
    private static final Duration MARGIN = Duration.ofSeconds(5);
    private static final Set<Operation> FAILOVERS = EnumSet.of(Operation.CRASH_MAIN, Operation.DELETE_POD,
            Operation.NODE_CUT);

    private OutageLimit() {}

    /** An exception to the rule, which adds a time to the limit where it applies, or lifts the limit. */
    private record Allowance(String reason, boolean applies, Optional<Duration> extra) {
        static Allowance adds(Duration extra, String reason, boolean applies) {
            return new Allowance(reason, applies, Optional.of(extra));
        }

        static Allowance lifts(String reason, boolean applies) {
            return new Allowance(reason, applies, Optional.empty());
        }
    }

    /** A limit, and the exceptions that went into it. */
    record Limit(Duration duration, List<String> reasons) {}

    /** The limit for the last of a case's outcomes so far; empty if there is none. */
    static Optional<Limit> of(Case testCase, List<Outcome> outcomes) {
        Outcome outcome = outcomes.getLast();
        List<Allowance> allowances = exceptions(testCase, outcomes).stream().filter(Allowance::applies).toList();
        if (allowances.stream().anyMatch(allowance -> allowance.extra.isEmpty())) {
            return Optional.empty();
        }
        // On a node that is cut off, the twin is down until the node returns.
        Duration base = outcome.step().operation() == Operation.NODE_CUT ? Duration.ZERO : outcome.twin().outage();
        return Optional.of(new Limit(
                allowances.stream().flatMap(allowance -> allowance.extra.stream()).reduce(base.plus(MARGIN),
                        Duration::plus),
                allowances.stream().map(Allowance::reason).toList()));
    }

    private static List<Allowance> exceptions(Case testCase, List<Outcome> outcomes) {
        Shape shape = testCase.shape();
        Outcome outcome = outcomes.getLast();
        Operation operation = outcome.step().operation();
        List<Outcome> earlier = outcomes.subList(0, outcomes.size() - 1);
        boolean losesServer = operation == Operation.NODE_CUT && outcome.placement() != Placement.SERVER_ELSEWHERE;
        boolean losesAll = losesServer && outcome.placement() == Placement.ALL_ON_CUT_NODE;
        return List.of(
                Allowance.lifts("nothing served before", operation == Operation.INSTALL),
                Allowance.lifts("without a controller, the return to an unguarded revision may stall",
                        testCase.mayStall(outcome.step())),
                Allowance.lifts("the outage of a stall goes on",
                        !earlier.isEmpty() && earlier.getLast().guarded().unsettled().isPresent()),
                Allowance.lifts("neither a standby nor a controller can act", losesAll && !testCase.hasController()),
                Allowance.adds(LEASE, "the first guarded pod waits for one lease",
                        (operation == Operation.ADD_GUARD || operation == Operation.ADD_LABEL)
                                && earlier.stream().noneMatch(before -> before.step().revision().guarded())),
                Allowance.adds(LEASE.plus(shape.startDelay()), "the lease expires, and the program starts",
                        losesServer),
                Allowance.adds(LEASE, "the controller replaces the pod", losesAll),
                Allowance.adds(MARGIN, "a standby with variables from a Secret restarts its container",
                        shape.hasStandby() && shape.usesSecret() && FAILOVERS.contains(operation)),
                Allowance.adds(Duration.ofSeconds(shape.stopSeconds()),
                        "the twin's ReplicaSet does not wait for a deleted pod",
                        (operation == Operation.DELETE_POD || operation == Operation.ROTATE_CERTIFICATE)
                                && !shape.kind().isStatefulSet()));
    }
}
