package dev.highlander.testkit.history;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Searches for a linearization of one key's operations: an order in which each takes effect between its invocation and
 * its response, and which explains all results. Keys are checked separately, because a history is linearizable if and
 * only if each key's history is (Herlihy and Wing, "Linearizability: a correctness condition for concurrent objects",
 * TOPLAS 12(3), 1990, theorem 1; as an optimization: Horn and Kroening, "Faster linearizability checking via
 * P-compositionality", FORTE 2015).
 *
 * <p>The algorithm is that of Wing and Gong ("Testing and verifying concurrent objects", JPDC 17, 1993) with Lowe's
 * memoization ("Testing for linearizability", Concurrency and Computation 29(4), 2017), on a doubly linked list of
 * invocations and responses as in Athalye's Porcupine. It linearizes the first invocation that is legal in the current
 * state, and backtracks at a response whose invocation is not linearized yet. No pair of linearized set and state is
 * explored twice.
 *
 * <p>The model is a register whose writes get increasing revisions. An operation with an unknown outcome may take
 * effect at any time after its invocation, or never, so it has no response in the list. Values are unique, so its
 * revision is the one with which its value was observed. If the value was never observed, the operation is dropped: no
 * result or precondition can depend on it.
 */
final class LinearizabilityCheck {
    /** The approximate memory limit of the memoization table, and the overhead per entry besides its bit set. */
    private static final long MOST_BYTES = 256L << 20;
    private static final int ENTRY_BYTES = 128;

    private final String key;
    private final List<Step> steps = new ArrayList<>();
    private final long began;
    private final long mostTried;

    /** An operation to linearize, with its observed result. */
    private record Step(Operation operation, Entry told, boolean required) {
        /** Returns the next state, or null if the operation is illegal in this one. */
        @Nullable
        Entry from(Entry state) {
            return switch (operation.action()) {
                case Action.Read _ -> told.equals(state) ? state : null;
                case Action.Write(String value) -> written(value, state);
                case Action.WriteIf(String value, long expected) -> operation.outcome() instanceof Outcome.Refused
                        ? told.equals(state) && state.revision() != expected ? state : null
                        : state.revision() == expected ? written(value, state) : null;
            };
        }

        private @Nullable Entry written(String value, Entry state) {
            return told.value().equals(value) && told.revision() > state.revision() ? told : null;
        }
    }

    /** An invocation or a response in the linked list. */
    private static final class Event {
        private final int step;
        private final boolean invocation;
        private final long instant;
        private @Nullable Event response;
        private @Nullable Event before;
        private @Nullable Event after;

        Event(int step, boolean invocation, long instant) {
            this.step = step;
            this.invocation = invocation;
            this.instant = instant;
        }
    }

    private record Tried(BitSet taken, Entry state) {}

    private record Taken(Event invocation, Entry before) {}

    private LinearizabilityCheck(String key, List<Operation> operations, long began) {
        this.key = key;
        this.began = began;
        Map<String, Entry> seen = seen(operations);
        for (Operation operation : operations) {
            step(operation, seen).ifPresent(steps::add);
        }
        this.mostTried = MOST_BYTES / (ENTRY_BYTES + steps.size() / Byte.SIZE);
    }

    /**
     * Checks one key.
     *
     * @param operations all operations on the key
     * @param began the origin of the times in messages
     */
    static Optional<Violation> of(String key, List<Operation> operations, long began) {
        return new LinearizabilityCheck(key, operations, began).search();
    }

    /** Returns all observed values, with their revisions. */
    private static Map<String, Entry> seen(List<Operation> operations) {
        Map<String, Entry> seen = new HashMap<>();
        for (Operation operation : operations) {
            Entry entry = switch (operation.outcome()) {
                case Outcome.Done(Entry done) -> done;
                case Outcome.Refused(Entry present) -> present;
                case Outcome.Failed _,Outcome.Unknown _ -> Entry.ABSENT;
            };
            if (entry.revision() > 0) {
                seen.putIfAbsent(entry.value(), entry);
            }
        }
        return seen;
    }

    private static Optional<Step> step(Operation operation, Map<String, Entry> seen) {
        return switch (operation.outcome()) {
            case Outcome.Done(Entry entry) -> Optional.of(new Step(operation, entry, true));
            case Outcome.Refused(Entry present) -> Optional.of(new Step(operation, present, true));
            case Outcome.Failed _ -> Optional.empty();
            case Outcome.Unknown _ -> {
                String value = switch (operation.action()) {
                    case Action.Read _ -> null;
                    case Action.Write(String written) -> written;
                    case Action.WriteIf(String written, _) -> written;
                };
                Entry effect = value == null ? null : seen.get(value);
                yield effect == null ? Optional.empty() : Optional.of(new Step(operation, effect, false));
            }
        };
    }

    private Optional<Violation> search() {
        Event head = list();
        Set<Tried> tried = new HashSet<>();
        Deque<Taken> path = new ArrayDeque<>();
        BitSet taken = new BitSet(steps.size());
        Entry state = Entry.ABSENT;
        long missing = steps.stream().filter(Step::required).count();
        int furthest = -1;
        String hindrance = "";
        Event event = head.after;
        while (missing > 0) {
            if (event != null && event.invocation) {
                Step step = steps.get(event.step);
                Entry next = step.from(state);
                if (next != null) {
                    taken.set(event.step);
                    if (tried.add(new Tried((BitSet) taken.clone(), next))) {
                        if (tried.size() > mostTried) {
                            return Optional.of(new Violation(Violation.Promise.DECIDED, "key '" + key
                                    + "': no order found among " + mostTried
                                    + " prefixes before the search reached its memory limit"));
                        }
                        path.push(new Taken(event, state));
                        state = next;
                        missing -= step.required() ? 1 : 0;
                        lift(event);
                        event = head.after;
                        continue;
                    }
                    taken.clear(event.step);
                }
                event = event.after;
                continue;
            }
            if (path.size() > furthest && event != null) {
                furthest = path.size();
                hindrance = "after " + path.size() + " operations it holds " + state + ", which does not explain the "
                        + steps.get(event.step).operation().told(began);
            }
            if (path.isEmpty()) {
                return Optional.of(new Violation(Violation.Promise.LINEARIZABLE,
                        "key '" + key + "': not linearizable; in the longest valid order, "
                                + hindrance));
            }
            Taken last = path.pop();
            state = last.before();
            taken.clear(last.invocation().step);
            missing += steps.get(last.invocation().step).required() ? 1 : 0;
            unlift(last.invocation());
            event = last.invocation().after;
        }
        return Optional.empty();
    }

    /** Links all events in time order. On a tie invocations come first, which allows more linearizations. */
    private Event list() {
        List<Event> events = new ArrayList<>();
        for (int i = 0; i < steps.size(); i++) {
            Operation operation = steps.get(i).operation();
            Event invocation = new Event(i, true, operation.invoked());
            events.add(invocation);
            if (steps.get(i).required()) {
                invocation.response = new Event(i, false, operation.completed());
                events.add(invocation.response);
            }
        }
        events.sort(Comparator.comparingLong((Event event) -> event.instant - began)
                .thenComparing(event -> !event.invocation));
        Event head = new Event(-1, false, 0);
        Event last = head;
        for (Event event : events) {
            last.after = event;
            event.before = last;
            last = event;
        }
        return head;
    }

    private static void lift(Event invocation) {
        unlink(invocation);
        if (invocation.response != null) {
            unlink(invocation.response);
        }
    }

    /** Undoes {@link #lift} in reverse order, so that each event's neighbours are still valid. */
    private static void unlift(Event invocation) {
        if (invocation.response != null) {
            link(invocation.response);
        }
        link(invocation);
    }

    private static void unlink(Event event) {
        if (event.before != null) {
            event.before.after = event.after;
        }
        if (event.after != null) {
            event.after.before = event.before;
        }
    }

    private static void link(Event event) {
        if (event.before != null) {
            event.before.after = event;
        }
        if (event.after != null) {
            event.after.before = event;
        }
    }
}
