package dev.highlander.app.guard.drill.storage;

import dev.highlander.workloads.guard.storage.VolumeClassifier;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What both nodes saw, and the verdict that follows from it.
 *
 * @param writes the old node's attempts
 * @param failoverUptime the old node's uptime when the failover began
 * @param snapshots the successor's reads; at least one
 * @param whyUnfenced why listing the driver would not make this volume exclusive
 */
record Findings(List<Write> writes, Duration failoverUptime, List<Snapshot> snapshots, Optional<String> whyUnfenced) {
    /** Allows for the pause between writes, and for whole seconds. The cut precedes the failover by at least ten seconds. */
    private static final Duration TOLERANCE = Duration.ofSeconds(3);

    enum Outcome {
        PASSED,
        FAILED,
        INCONCLUSIVE
    }

    record Verdict(Outcome outcome, String reason) {}

    long acknowledged() {
        return writes.stream().filter(Write::acknowledged).count();
    }

    /** The acknowledged records that never reached the successor. */
    long lost() {
        return writes.stream().filter(write -> write.acknowledged() && !snapshots.getLast().covers(write.number()))
                .count();
    }

    /** The records that reached the volume after the successor's first write. */
    long late() {
        return snapshots.stream().flatMap(snapshot -> snapshot.records().stream()).distinct()
                .filter(number -> !snapshots.getFirst().records().contains(number)).count();
    }

    /** The failed writes after the last acknowledged one. */
    List<Write> rejected() {
        return writes.reversed().stream().takeWhile(write -> !write.acknowledged()).toList().reversed();
    }

    Verdict verdict() {
        if (late() > 0) {
            return new Verdict(Outcome.FAILED, "the old node wrote to the volume after the new node had taken over");
        }
        if (lost() > 0) {
            return new Verdict(Outcome.FAILED, "the new node lacks records that were acknowledged to the old node");
        }
        if (whyUnfenced.isPresent()) {
            return new Verdict(Outcome.FAILED, "no late write was seen, but " + whyUnfenced.get());
        }
        // An error alone is no fence: an iSCSI session that times out fails writes too, and can come back.
        if (writes.stream().noneMatch(
                write -> write.acknowledged() && write.uptime().plus(TOLERANCE).compareTo(failoverUptime) >= 0)) {
            return new Verdict(Outcome.INCONCLUSIVE, "the old node's writes had stopped before the detach."
                    + " Repeat the drill with a cut that leaves the node running and its storage reachable");
        }
        if (rejected().isEmpty()) {
            return new Verdict(Outcome.INCONCLUSIVE,
                    "no write of the old node was rejected, so its last one may still be pending");
        }
        return new Verdict(Outcome.PASSED, "the old node wrote until the detach, and its later writes were rejected");
    }

    /** What the verdict means for the controller's settings. */
    String advice(String driver) {
        Outcome outcome = verdict().outcome();
        boolean trusted = whyUnfenced.isEmpty() && VolumeClassifier.DEFAULT.fences(driver);
        if (trusted && outcome == Outcome.FAILED) {
            return "Highlander trusts " + driver + " by default. Keep guarded workloads off this class, unless"
                    + " `highlander doctor --failover` calls their volumes unfenced.";
        }
        if (trusted) {
            return "Highlander knows " + driver + " already, so it needs no listing.";
        }
        return outcome == Outcome.PASSED
                ? "You can list " + driver + " in guard.fencingDrivers. That covers all its classes, so drill each."
                : "Do not list " + driver + " in guard.fencingDrivers.";
    }
}
