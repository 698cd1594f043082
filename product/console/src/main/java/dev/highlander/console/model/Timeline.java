package dev.highlander.console.model;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Who ran a workload, where and when, with the gaps and overlaps between them. A time that was not observed is absent.
 *
 * @param source {@code lease} if the entries come from a guard's Lease, {@code pods} if from container statuses
 * @param knownSince from when on the entries are complete; earlier ones are what the cluster still showed then
 * @param verdict whether it ran twice: {@code no-overlap}, {@code overlap}, {@code unconfirmed} (a stop or a period was not
 *            observed), {@code concurrent} (the spec allows several at once) or {@code unknown} (nothing is recorded)
 * @param summary the verdict in a sentence
 * @param entries the newest first
 */
public record Timeline(String source, Optional<Instant> knownSince, String verdict, String summary,
        List<Entry> entries) {
    /** The timeline of a source that records none. */
    public static final Timeline UNKNOWN = new Timeline("pods", Optional.empty(), "unknown",
            "This controller records no timeline.", List.of());

    /** Copies the list. */
    public Timeline {
        entries = List.copyOf(entries);
    }

    /**
     * A period.
     *
     * @param type {@code held} (a pod ran it), {@code gap} (none did), {@code overlap} (two did) or {@code unknown}
     * @param slot the replica of a persistent set, each of which has its own holder; empty for other kinds
     * @param pod the holder; for an overlap both, separated by a comma; otherwise empty
     * @param node where the holder ran; empty if unknown
     * @param cluster the holder's cluster
     * @param epoch the lease's fencing token, or without a guard that of the last leader that wrote the pod
     * @param ongoing whether it lasts until now; if not, an absent {@code to} is unknown
     * @param reason a one-word reason why a {@code held} period ended; otherwise empty
     * @param message the human-readable reason, or what is unknown and why
     */
    public record Entry(String type, String slot, String pod, String node, String cluster, Optional<Long> epoch,
            Optional<Instant> from, Optional<Instant> to, boolean ongoing, String reason, String message) {}
}
