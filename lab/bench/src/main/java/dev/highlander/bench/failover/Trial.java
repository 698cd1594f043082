package dev.highlander.bench.failover;

import dev.highlander.bench.failover.History.Instance;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The history of one program from a fault until recovery.
 *
 * @param program the name of its heartbeat file
 * @param at when the fault began
 * @param instances the instances that ran in that period
 * @param podStart the time from the creation of the successor's pod to the start of its gate, if that pod was created
 *     after the fault
 */
record Trial(Subject subject, String fault, String program, Expected expected, Duration at, Duration until,
        List<Instance> instances, Optional<Duration> podStart) {
    static final String BUSY = "none, cores busy";
    static final String POD_DELETED = "pod-deleted";
    static final String HAND_OVER = "hand-over";

    /** What keeps the program running. */
    enum Subject {
        STANDBY("guard, standby"), NO_STANDBY("guard, no standby"), HOSTILE("guard"), DEPLOYMENT("plain Deployment"),
        STATEFUL_SET("plain StatefulSet"), LOCK("highlander lock"), ETCDCTL("etcdctl lock");

        final String title;

        Subject(String title) {
            this.title = title;
        }

        boolean isOurs() {
            return this == STANDBY || this == NO_STANDBY || this == HOSTILE || this == LOCK;
        }
    }

    /** What the documentation promises. */
    enum Expected {
        KEEPS_RUNNING, RESTARTS, EITHER
    }

    /** Its row in a table. A hostile program's workloads are named after it, with a number. */
    String title() {
        return subject == Subject.HOSTILE ? subject.title + ", " + program.replaceFirst("-\\d+$", "") : subject.title;
    }

    /** The instances that started after the fault. */
    List<Instance> successors() {
        return instances.stream().filter(each -> each.first().compareTo(at) > 0).toList();
    }

    Duration overlap() {
        return History.overlap(instances);
    }

    Duration gap() {
        return History.gap(instances, at, until);
    }

    /** From the fault to the first heartbeat of a successor. */
    Optional<Duration> takeover() {
        return successors().stream().findFirst().map(successor -> successor.first().minus(at));
    }

    /** From the last heartbeat of the first instance to the first of the second. */
    Optional<Duration> handOver() {
        return instances.stream().skip(1).findFirst().map(next -> next.first().minus(instances.getFirst().last()));
    }

    boolean asExpected() {
        return expected == Expected.EITHER || successors().isEmpty() == (expected == Expected.KEEPS_RUNNING);
    }
}
