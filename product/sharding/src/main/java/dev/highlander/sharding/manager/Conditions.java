package dev.highlander.sharding.manager;

import dev.highlander.resources.custom.Condition;
import java.util.List;
import java.util.Set;

/** The conditions of a config, as kstatus reads them: exactly one of Ready, Reconciling and Stalled is true. Pure. */
final class Conditions {
    static final String INVALID = "Invalid";
    static final String NAME_CLASH = "NameClash";
    private static final Set<String> NOT_ACCEPTED = Set.of(INVALID, NAME_CLASH);

    private Conditions() {}

    /** Named as the condition that is true. */
    enum Type {
        /** Every wanted worker owns its keys, and none move. */
        Ready,
        /** The manager is working towards that. */
        Reconciling,
        /** It cannot get there until somebody changes something. */
        Stalled
    }

    /** Where a config stands, and why. */
    record State(Type type, String reason, String message) {
        static final State READY = new State(Type.Ready, "Balanced", "");
        static final State READY_WITHOUT_KEYS = new State(Type.Ready, "Balanced",
                "the workers have nothing to process; list the kinds of objects to divide in spec.sharded");

        static State reconciling(String reason, String message) {
            return new State(Type.Reconciling, reason, message);
        }

        static State stalled(String reason, String message) {
            return new State(Type.Stalled, reason, message);
        }
    }

    /** Each condition keeps its time as long as its status stays. */
    static List<Condition> of(State state, List<Condition> old, String now, long generation) {
        boolean accepted = !NOT_ACCEPTED.contains(state.reason());
        return List.of(
                condition(old, Condition.ACCEPTED, accepted, accepted ? new State(state.type(), "Valid", "") : state,
                        now,
                        generation),
                condition(old, Type.Ready.name(), state.type() == Type.Ready, state, now, generation),
                condition(old, Type.Reconciling.name(), state.type() == Type.Reconciling, state, now, generation),
                condition(old, Type.Stalled.name(), state.type() == Type.Stalled, state, now, generation));
    }

    private static Condition condition(List<Condition> old, String type, boolean holds, State state, String now,
            long generation) {
        return Condition.of(type, holds, state.reason(), state.message(), generation, old, now);
    }
}
