package dev.highlander.app.guard.drill;

import dev.highlander.workloads.base.reasons.Durations;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The observations of a drill. Times are by the clocks of the two nodes.
 *
 * @param node the old holder's node
 * @param lastRenewal the old holder's last renewal
 * @param stopped when its program was gone; empty if that was not seen
 * @param takeover empty if no other pod took the lease
 * @param waited how long the drill waited for that
 */
public record DrillResult(DrillScope scope, String holder, String node, Instant lastRenewal, Optional<Instant> stopped,
        Optional<Takeover> takeover, Duration waited) {
    /**
     * The new holder.
     *
     * @param ready when the drill saw its pod ready, from when it saw the takeover; empty if it did not
     */
    public record Takeover(String pod, String node, long epoch, Instant acquired, Optional<Duration> ready) {}

    /** Why the drill has failed; empty if it has passed. */
    public Optional<String> failure() {
        if (takeover.isEmpty()) {
            return Optional.of(scope.standby()
                    ? "no standby took over within " + seconds(waited)
                    : "no new pod took over within " + Durations.readable(waited) + ". If " + holder
                            + " was not replaced, no controller follows it, and its program starts again by itself;"
                            + " otherwise the events of the new pod say what it waits for");
        }
        if (stopped.isEmpty()) {
            return Optional
                    .of("the end of the program in " + holder + " was not seen, so an overlap cannot be excluded");
        }
        if (margin().orElseThrow().isNegative()) {
            return Optional.of("two copies ran at once, or the clocks of the two nodes differ");
        }
        if (takeover.get().ready.isEmpty()) {
            return Optional.of(takeover.get().pod + " took over, but did not become ready");
        }
        return sameNode().filter(_ -> scope.needsOtherNode());
    }

    /** The report, which begins with what a client would have waited after the loss of the node. */
    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        lines.add("Ready:     " + takeover.flatMap(next -> next.ready.map(after -> "again after "
                + Durations.readable(Duration.between(lastRenewal, next.acquired).plus(after))
                + ", counted from the last renewal; " + Durations.readable(after) + " of that after the takeover"))
                .orElse("no"));
        lines.add("Stopped:   " + holder + stopped
                .map(at -> ", " + seconds(Duration.between(lastRenewal, at)) + " after its last renewal")
                .orElse(", not seen"));
        takeover.ifPresent(next -> {
            lines.add("Takeover:  by " + next.pod + " on " + next.node + " with epoch " + next.epoch);
            lines.add("Gap:       " + Durations.readable(Duration.between(lastRenewal, next.acquired))
                    + " from that renewal to the takeover");
            lines.add("Margin:    "
                    + margin().map(margin -> seconds(margin.isNegative() ? Duration.ZERO : margin)).orElse("unknown"));
            lines.add("Overlap:   "
                    + margin().map(margin -> seconds(margin.isNegative() ? margin.negated() : Duration.ZERO))
                            .orElse("unknown"));
            if (!next.node.equals(node)) {
                scope.claims().forEach(
                        claim -> lines.add("Volume:    claim " + claim + " moved from " + node + " to " + next.node));
            }
        });
        sameNode().filter(_ -> !scope.needsOtherNode()).ifPresent(warning -> lines.add("Warning:   " + warning));
        scope.limits().forEach(limit -> lines.add("Unproven:  " + limit));
        lines.add(failure().map(why -> "FAILED: " + why).orElse("PASSED"));
        return lines;
    }

    private Optional<String> sameNode() {
        return takeover.filter(next -> next.node.equals(node)).map(next -> next.pod + " took over on the same node, "
                + node + ", so the drill does not show that the workload survives the loss of that node");
    }

    /** From the end of the old program to the new lease; negative for an overlap. */
    private Optional<Duration> margin() {
        return takeover.flatMap(next -> stopped.map(end -> Duration.between(end, next.acquired)));
    }

    private static String seconds(Duration duration) {
        return String.format(Locale.ROOT, "%.1f s", duration.toMillis() / 1e3);
    }
}
