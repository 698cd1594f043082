package dev.highlander.bench.failover;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.Stream;

/**
 * One step of a soak.
 *
 * @param victim the workload whose holder, or whose holder's node, is hit
 * @param movesLeader whether the controller that faults can reach is made the leader first
 * @param length how long the fault lasts
 * @param pause the time between the recovery and the next fault
 */
record SoakFault(Kind kind, SoakWorkload victim, boolean movesLeader, Duration length, Duration pause) {
    private static final int SHORTEST_SECONDS = 5;
    /** Longer than Kubernetes takes to mark a node unreachable. */
    private static final int LONGEST_SECONDS = 70;
    private static final int LONGEST_PAUSE_SECONDS = 20;

    enum Kind {
        NODE_CUT_OFF, NODE_KILLED, DRAIN, OUTAGE, OUTAGE_AND_CUT, UPDATE, CONTAINER_KILLED, AGENT_KILLED,
        FORCE_DELETION, LEADER_KILLED, LEADER_DELETED;

        String id() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }

        boolean hitsNode() {
            return this == NODE_CUT_OFF || this == NODE_KILLED || this == DRAIN || this == OUTAGE_AND_CUT;
        }

        boolean hitsLeader() {
            return this == LEADER_KILLED || this == LEADER_DELETED;
        }

        /** Whether the cluster may never learn that a cron run on the victim's node has completed. */
        boolean hidesCompletion() {
            return hitsNode() || this == CONTAINER_KILLED || this == FORCE_DELETION;
        }
    }

    /** The infinite fault sequence of a seed, in shuffled rounds that contain each kind once. */
    static Stream<SoakFault> sequence(long seed) {
        Random random = new Random(seed);
        return Stream.generate(() -> {
            List<Kind> round = new ArrayList<>(List.of(Kind.values()));
            Collections.shuffle(round, random);
            return round.stream().map(kind -> draw(kind, random)).toList();
        }).flatMap(List::stream);
    }

    private static SoakFault draw(Kind kind, Random random) {
        boolean lasts = (kind.hitsNode() && kind != Kind.DRAIN) || kind == Kind.OUTAGE;
        return new SoakFault(kind, SoakWorkload.VICTIMS.get(random.nextInt(SoakWorkload.VICTIMS.size())),
                kind.hitsLeader() || (kind.hitsNode() && random.nextBoolean()),
                Duration.ofSeconds(lasts ? random.nextInt(SHORTEST_SECONDS, LONGEST_SECONDS + 1) : SHORTEST_SECONDS),
                Duration.ofSeconds(random.nextInt(SHORTEST_SECONDS, LONGEST_PAUSE_SECONDS + 1)));
    }
}
