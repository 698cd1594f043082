package dev.highlander.guard.internal.pod;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A pod's claim to its lease, with all that a restarted agent needs to go on. It is saved in the memory volume, so a reboot ends it. Not thread-safe.
 */
final class Claim {
    private static final int FIELDS = 8;

    /** Empty before the first gate has waited. */
    String id = "";
    Phase phase = Phase.ENDED;
    /** The latest that the pod has got, also under an earlier claim; 0 before the first. */
    long epoch;
    /** Of the latest grant, on the gates' clock. */
    long deadline;
    /** The gates' clock is at least this many nanoseconds ahead of the machine's monotonic clock. */
    long clockOffset = Long.MIN_VALUE;
    /** That of the main program's latest start. */
    long mainEpoch;
    /** Whether a gate has died with processes that it could not kill, so that the lease has to expire. */
    boolean uncertain;
    /** The gate of the first init container, if another pod has held the lease since that ran. */
    String outdatedInit = "";
    /** The gates that have been granted under this claim and not replaced since, by {@link GuardedContainer#directory}. */
    final Map<String, Admitted> admitted = new HashMap<>();

    /** A claim goes through these in order, and may skip some. */
    enum Phase {
        /** A gate waits, and the lease is wanted. */
        WAITING,
        /** Each gate that waits is granted. */
        HOLDING,
        /** Programs that run are left to end by themselves or by the kubelet, and none starts. */
        DRAINING,
        /** The gates have been told to stop their programs. */
        STOPPING,
        /** No process is left, and none will start. */
        ENDED
    }

    /** A gate keeps the epoch with which it was granted. */
    record Admitted(String gate, long epoch) {}

    static Claim parse(String text) throws IOException {
        Claim claim = new Claim();
        if (text.isEmpty()) {
            return claim;
        }
        List<String> lines = text.lines().toList();
        try {
            claim.id = lines.get(0);
            claim.phase = Phase.valueOf(lines.get(1));
            claim.epoch = Long.parseLong(lines.get(2));
            claim.deadline = Long.parseLong(lines.get(3));
            claim.clockOffset = Long.parseLong(lines.get(4));
            claim.mainEpoch = Long.parseLong(lines.get(5));
            claim.uncertain = Boolean.parseBoolean(lines.get(6));
            claim.outdatedInit = lines.get(7);
            for (String line : lines.subList(FIELDS, lines.size())) {
                String[] words = line.split(" ", -1);
                claim.admitted.put(words[0], new Admitted(words[1], Long.parseLong(words[2])));
            }
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw new IOException("the pod's saved claim cannot be read; delete the pod", e);
        }
        return claim;
    }

    String format() {
        return String.join("\n", id, phase.name(), Long.toString(epoch), Long.toString(deadline),
                Long.toString(clockOffset), Long.toString(mainEpoch), Boolean.toString(uncertain), outdatedInit) + "\n"
                + admitted.entrySet().stream().map(
                        entry -> entry.getKey() + " " + entry.getValue().gate + " " + entry.getValue().epoch + "\n")
                        .collect(Collectors.joining());
    }

    /** Starts over with another id. */
    void begin(String next) {
        id = next;
        phase = Phase.WAITING;
        deadline = 0;
        uncertain = false;
        admitted.clear();
    }

    /** Goes on to a phase, unless it is there or beyond. */
    void advanceTo(Phase next) {
        if (phase.compareTo(next) < 0) {
            phase = phase == Phase.WAITING && next != Phase.HOLDING ? Phase.ENDED : next;
        }
    }
}
