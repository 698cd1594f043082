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

    /** The type of the condition that is true. */
    enum Type {
        /** All desired workers own their keys, and no keys are moving. */
        Ready,
        /** The manager is making progress towards Ready. */
        Reconciling,
        /** The config cannot become Ready without intervention. */
        Stalled
    }

    /** A config's state, with its reason and message. */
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

    /** Builds the conditions. Each keeps its lastTransitionTime while its status is unchanged. */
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
