package dev.highlander.workloads.simulation;

import dev.highlander.workloads.simulation.Fault.Kind;
import java.util.List;
import java.util.random.RandomGenerator;

/** A family of runs, from which a seed chooses one. */
enum Scenario {
    /** Any workload, with independent faults. The nodes have zones, so a holder lists at most two witnesses. */
    GENERAL,
    /**
     * A standby and two controllers on nodes without zones, so a holder may list three witnesses and needs two. It is cut off with some of them,
     * and then something happens that a taker could regard as evidence.
     */
    MAJORITY,
    /** The same faults with three controllers on three or four nodes. */
    MAJORITY_ON_FEW_NODES,
    /** Any workload and faults with the default install: three controllers on three nodes, so a holder lists the one beside it. */
    THREE_MACHINES,
    /** The same install loses the API server together with a node that is not the holder's. */
    BYSTANDER;

    int controllers() {
        return this == GENERAL || this == MAJORITY ? 2 : 3;
    }

    Shape shape(RandomGenerator random) {
        return switch (this) {
            case GENERAL -> Shape.of(random);
            case MAJORITY -> new Shape(random.nextBoolean(), true, Shape.Placement.FREE, 0, true, 6, false);
            case MAJORITY_ON_FEW_NODES ->
                new Shape(random.nextBoolean(), true, Shape.Placement.FREE, 0, true, 3 + random.nextInt(2), false);
            case THREE_MACHINES, BYSTANDER -> {
                Shape any = Shape.of(random);
                yield new Shape(any.injected(), any.standby(), any.placement(), 0, true, 3, random.nextBoolean());
            }
        };
    }

    List<Fault> faults(Shape shape, RandomGenerator random) {
        return switch (this) {
            case BYSTANDER -> {
                int at = 60 + random.nextInt(60);
                yield List.of(new Fault(Kind.API_SERVER, at, 120, 0),
                        new Fault(Kind.POWER_LOSS, at, 120, 1 + random.nextInt(2)));
            }
            case GENERAL, THREE_MACHINES -> Fault.of(shape, random);
            case MAJORITY, MAJORITY_ON_FEW_NODES -> partitionAndEvidence(shape, random);
        };
    }

    private static List<Fault> partitionAndEvidence(Shape shape, RandomGenerator random) {
        int at = 60 + random.nextInt(60);
        return List.of(new Fault(Kind.PARTITION_WITH_WITNESSES, at, 150 + random.nextInt(150), -1),
                new Fault(Kind.STANDBY_REPLACED, at + random.nextInt(60), 0, -1),
                new Fault(Kind.REBOOT, at + random.nextInt(200), 5 + random.nextInt(40),
                        random.nextInt(shape.nodes())));
    }
}
