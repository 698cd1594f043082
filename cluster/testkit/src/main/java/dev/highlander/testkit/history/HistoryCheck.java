package dev.highlander.testkit.history;

import dev.highlander.testkit.history.Violation.Promise;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks a history against the safety properties of Raft and of leases.
 * <ol>
 * <li>Reads and writes are linearizable.
 * <li>Election safety: a term has at most one leader (Ongaro and Ousterhout, "In search of an understandable consensus
 *     algorithm", 2014, figure 3).
 * <li>No two nodes hold the leader's lease at once, and epochs strictly increase.
 * <li>Acknowledged writes survive on every node (ibid., leader completeness), all nodes end in the same state (state
 *     machine safety), and revisions, which are log indexes, are unique and increasing.
 * </ol>
 */
public final class HistoryCheck {
    private final History history;
    private final long began;
    private final List<Violation> violations = new ArrayList<>();

    private HistoryCheck(History history) {
        this.history = history;
        this.began = history.began();
    }

    /** Returns the violations; empty if all properties hold. */
    public static List<Violation> of(History history) {
        HistoryCheck check = new HistoryCheck(history);
        check.linearizable();
        check.oneLeader();
        check.oneOwner();
        check.revisions();
        check.kept();
        check.replicasAgree();
        return List.copyOf(check.violations);
    }

    private void linearizable() {
        byKey().forEach(
                (key, operations) -> LinearizabilityCheck.of(key, operations, began).ifPresent(violations::add));
    }

    private Map<String, List<Operation>> byKey() {
        Map<String, List<Operation>> byKey = new TreeMap<>();
        for (Operation operation : history.operations()) {
            byKey.computeIfAbsent(operation.key(), _ -> new ArrayList<>()).add(operation);
        }
        return byKey;
    }

    private void oneLeader() {
        Map<Long, TreeSet<String>> leaders = new TreeMap<>();
        for (Lead lead : history.leads()) {
            leaders.computeIfAbsent(lead.term(), _ -> new TreeSet<>()).add(lead.node());
        }
        leaders.forEach((term, nodes) -> {
            if (nodes.size() > 1) {
                add(Promise.ONE_LEADER, "term " + term + " has the leaders " + nodes);
            }
        });
    }

    private void oneOwner() {
        List<Reign> reigns = history.reigns().stream()
                .sorted(Comparator.comparingLong(reign -> reign.from() - began)).toList();
        // Compare with the earlier interval that ends last, which need not be the previous one.
        Reign longest = null;
        Reign highest = null;
        for (Reign reign : reigns) {
            if (longest != null && reign.from() - longest.until() < 0) {
                add(Promise.ONE_OWNER, told(longest) + " and " + told(reign) + " own at once");
            }
            if (highest != null && reign.epoch() <= highest.epoch()) {
                add(Promise.EPOCHS_GROW, told(reign) + " comes after " + told(highest));
            }
            longest = longest == null || reign.until() - longest.until() > 0 ? reign : longest;
            highest = highest == null || reign.epoch() > highest.epoch() ? reign : highest;
        }
    }

    private String told(Reign reign) {
        return String.format(Locale.ROOT, "node %s (life %d, epoch %d, %.3f to %.3f ms)", reign.node(), reign.life(),
                reign.epoch(),
                (reign.from() - began) / 1e6, (reign.until() - began) / 1e6);
    }

    /**
     * Checks that each write has exactly one unique revision, and that revisions respect the real-time order of writes.
     */
    private void revisions() {
        Map<Long, String> valueOf = new HashMap<>();
        Map<String, Long> revisionOf = new HashMap<>();
        for (Operation operation : history.operations()) {
            Entry entry = switch (operation.outcome()) {
                case Outcome.Done(Entry done) -> done;
                case Outcome.Refused(Entry present) -> present;
                case Outcome.Failed _,Outcome.Unknown _ -> Entry.ABSENT;
            };
            if (entry.revision() == 0) {
                if (operation.isAcknowledgedWrite()) {
                    add(Promise.REVISIONS_GROW, operation.told(began) + ", expected a revision");
                }
                continue;
            }
            String place = operation.key() + "=" + entry.value();
            String other = valueOf.putIfAbsent(entry.revision(), place);
            if (other != null && !other.equals(place)) {
                add(Promise.REVISIONS_GROW,
                        "revision " + entry.revision() + " is that of " + other + " and of " + place);
            }
            Long before = revisionOf.putIfAbsent(place, entry.revision());
            if (before != null && before != entry.revision()) {
                add(Promise.REVISIONS_GROW, "the one write of " + place + " has the revisions " + before + " and "
                        + entry.revision() + ": it was carried out twice");
            }
        }
        revisionsInTime();
    }

    private void revisionsInTime() {
        List<Operation> byInvocation = acknowledged().sorted(Comparator.comparingLong(op -> op.invoked() - began))
                .toList();
        List<Operation> byResponse = acknowledged().sorted(Comparator.comparingLong(op -> op.completed() - began))
                .toList();
        int answered = 0;
        Operation newest = null;
        for (Operation operation : byInvocation) {
            while (answered < byResponse.size()
                    && byResponse.get(answered).completed() - operation.invoked() < 0) {
                Operation next = byResponse.get(answered++);
                newest = newest == null || revision(next) > revision(newest) ? next : newest;
            }
            if (newest != null && revision(operation) <= revision(newest)) {
                add(Promise.REVISIONS_GROW, "key '" + operation.key() + "', " + operation.told(began)
                        + ", though revision " + revision(newest) + " had been answered before");
            }
        }
    }

    private java.util.stream.Stream<Operation> acknowledged() {
        return history.operations().stream().filter(Operation::isAcknowledgedWrite);
    }

    private static long revision(Operation operation) {
        return operation.outcome() instanceof Outcome.Done(Entry entry) ? entry.revision() : 0;
    }

    /** Checks durability: each key ends with its last acknowledged write or a later one. */
    private void kept() {
        Map<String, Operation> newest = new LinkedHashMap<>();
        acknowledged().forEach(operation -> newest.merge(operation.key(), operation,
                (one, other) -> revision(one) >= revision(other) ? one : other));
        for (EndState end : history.ends()) {
            newest.forEach((key, operation) -> {
                Entry there = end.get(key);
                if (there.revision() < revision(operation)) {
                    add(Promise.KEPT,
                            "node " + end.node() + " holds " + there + " of key '" + key + "' in the end, but a "
                                    + operation.told(began));
                } else if (operation.outcome() instanceof Outcome.Done(Entry entry)
                        && there.revision() == entry.revision() && !there.equals(entry)) {
                    add(Promise.KEPT,
                            "node " + end.node() + " holds " + there + " of key '" + key + "' in the end, expected "
                                    + entry);
                }
            });
        }
    }

    private void replicasAgree() {
        if (history.ends().isEmpty()) {
            return;
        }
        EndState first = history.ends().getFirst();
        for (EndState other : history.ends().subList(1, history.ends().size())) {
            if (first.entries().equals(other.entries())) {
                continue;
            }
            TreeSet<String> keys = new TreeSet<>(first.entries().keySet());
            keys.addAll(other.entries().keySet());
            keys.removeIf(key -> first.get(key).equals(other.get(key)));
            String key = keys.first();
            add(Promise.REPLICAS_AGREE, "nodes " + first.node() + " and " + other.node() + " differ in " + keys.size()
                    + " keys, for example '" + key + "': " + first.get(key) + " and " + other.get(key));
        }
    }

    private void add(Promise promise, String text) {
        violations.add(new Violation(promise, text));
    }
}
