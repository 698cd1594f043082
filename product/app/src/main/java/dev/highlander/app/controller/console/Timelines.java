package dev.highlander.app.controller.console;

import dev.highlander.console.model.Timeline;
import dev.highlander.console.model.Timeline.Entry;
import dev.highlander.workloads.guard.holders.HolderHistory;
import dev.highlander.workloads.guard.holders.Tenure;
import dev.highlander.workloads.guard.holders.Tenure.Predecessor;
import dev.highlander.workloads.guard.holders.Tenure.State;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Finds the gaps and overlaps between a workload's tenures, and says whether it ran twice. */
final class Timelines {
    private final Optional<Instant> since;
    private final Set<String> unobserved;
    private final boolean concurrent;
    private final List<Entry> entries = new ArrayList<>();
    private int overlaps;
    private int doubts;

    private Timelines(HolderHistory.Known known, boolean concurrent) {
        this.since = known.since();
        this.unobserved = known.unobserved();
        this.concurrent = concurrent;
    }

    /**
     * Builds the timeline.
     *
     * @param concurrent whether the spec allows several pods at once, so that overlaps are expected
     * @param stale why recent changes may be missing, if they may
     */
    static Timeline of(HolderHistory.Known known, String cluster, boolean guarded, boolean concurrent,
            Optional<String> stale) {
        Timelines line = new Timelines(known, concurrent);
        known.tenures().stream().map(Tenure::slot).distinct()
                .sorted(Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder()).reversed())
                .forEachOrdered(slot -> line
                        .add(known.tenures().stream().filter(tenure -> tenure.slot().equals(slot)).toList(), cluster));
        return line.timeline(guarded, stale);
    }

    private Timeline timeline(boolean guarded, Optional<String> stale) {
        String verdict;
        String summary;
        if (overlaps > 0) {
            verdict = "overlap";
            summary = "Two instances ran at once: " + overlaps + (overlaps == 1 ? " overlap." : " overlaps.");
        } else if (stale.isPresent()) {
            verdict = "unknown";
            summary = "Unknown, as recent changes may be missing: " + stale.get();
        } else if (since.isEmpty()) {
            verdict = "unknown";
            summary = "Unknown: the controller cannot list " + (guarded ? "Leases" : "pods")
                    + " yet; \"highlander doctor\" names a missing permission.";
        } else if (concurrent) {
            verdict = "concurrent";
            summary = "The spec allows several instances at once.";
        } else if (doubts > 0) {
            verdict = "unconfirmed";
            summary = "No overlap was observed, but " + doubts + (doubts == 1 ? " period is" : " periods are")
                    + " unknown.";
        } else {
            verdict = "no-overlap";
            summary = guarded ? "No two instances held the lease at once." : "No two instances ran at once.";
        }
        return new Timeline(guarded ? "lease" : "pods", since, verdict, summary, entries.reversed());
    }

    /** Adds the tenures of one slot, oldest first. */
    private void add(List<Tenure> tenures, String cluster) {
        Tenure latest = tenures.getFirst(); // the tenure that ends last so far
        entries.add(held(latest, cluster));
        for (int i = 1; i < tenures.size(); i++) {
            Tenure next = tenures.get(i);
            boolean overlapping = overlap(latest, next)
                    && !(next.predecessor() != Predecessor.UNRELATED && latest.equals(tenures.get(i - 1)));
            if (!overlapping) {
                between(latest, next);
            }
            entries.add(held(next, cluster));
            boolean outlasts = !overlapping || !end(next).isBefore(end(latest));
            if (overlapping && !concurrent) {
                Tenure shorter = outlasts ? latest : next;
                overlaps++;
                entries.add(period("overlap", next, latest.pod() + "," + next.pod(), next.from(), shorter.to(),
                        shorter.state() == State.ONGOING, "both ran, by their machines' clocks"));
            }
            if (overlapping && next.state() == State.UNCONFIRMED) {
                doubts++;
            }
            latest = outlasts ? next : latest;
        }
        if (latest.state() == State.UNCONFIRMED) {
            unknown(latest, Optional.empty(), true, latest.pod() + " may still be running");
        } else if (latest.state() == State.ENDED && unobserved.contains(latest.slot())) {
            unknown(latest, Optional.empty(), true,
                    "a pod may have come and gone while no controller recorded the timeline");
        } else if (latest.state() == State.ENDED) {
            entries.add(period("gap", latest, "", latest.to(), Optional.empty(), true, afterExpiry(latest)));
        }
    }

    private void between(Tenure before, Tenure next) {
        if (before.state() == State.UNCONFIRMED) {
            unknown(before, next.from(), false, before.pod() + " may still have been running");
        } else if (next.predecessor() == Predecessor.MISSED) {
            unknown(before, next.from(), false, "what ran in between was not observed in this cluster");
        } else if (next.predecessor() == Predecessor.UNRELATED
                && since.filter(start -> !end(before).isBefore(start)).isEmpty()) {
            entries.add(period("unknown", before, "", before.to(), next.from(), false,
                    "began before this controller's record; pods that are gone are not shown"));
        } else if (overlap(before, next)) {
            entries.add(period("gap", before, "", Optional.empty(), Optional.empty(), false,
                    "one ended before the other began, but their machines' clocks disagree"));
        } else {
            entries.add(period("gap", before, "", before.to(), next.from(), false, afterExpiry(before)));
        }
    }

    private void unknown(Tenure before, Optional<Instant> to, boolean ongoing, String why) {
        doubts++;
        entries.add(period("unknown", before, "", before.to(), to, ongoing, why));
    }

    private static String afterExpiry(Tenure before) {
        return before.reason().equals("expired") || before.reason().equals("drill")
                ? before.pod() + " may have run into this gap; its gate stops it before the lease expires"
                : "";
    }

    private static boolean overlap(Tenure earlier, Tenure later) {
        return later.from().filter(start -> start.isBefore(end(earlier))).isPresent();
    }

    /** Until when it is known to have run. */
    private static Instant end(Tenure tenure) {
        return tenure.state() == State.ONGOING ? Instant.MAX : tenure.to().or(tenure::from).orElse(Instant.MIN);
    }

    private static Entry held(Tenure tenure, String cluster) {
        return new Entry("held", tenure.slot(), tenure.pod(), tenure.node(), cluster,
                Optional.of(tenure.epoch()).filter(epoch -> epoch > 0), tenure.from(), tenure.to(),
                tenure.state() == State.ONGOING, tenure.reason(), tenure.message());
    }

    private static Entry period(String type, Tenure beside, String pods, Optional<Instant> from, Optional<Instant> to,
            boolean ongoing, String message) {
        return new Entry(type, beside.slot(), pods, "", "", Optional.empty(), from, to, ongoing, "", message);
    }
}
