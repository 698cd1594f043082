package dev.highlander.sharding.manager;

import dev.highlander.resources.custom.Condition;
import java.util.List;

/** What a manager says of a config, with reasons. Pure. */
final class Conditions {
    /** Every wanted worker owns its keys, and none change hands. */
    static final String READY = "Ready";

    private Conditions() {}

    /** The conditions of a config that can be used; each keeps its time as long as it says the same. */
    static List<Condition> with(List<Condition> old, Condition.Status ready, String now, long generation) {
        return List.of(condition(old, Condition.ACCEPTED, Condition.Status.True, "Valid", "", now, generation),
                condition(old, READY, ready, ready == Condition.Status.True ? "Balanced" : "Changing", "", now,
                        generation));
    }

    /** The conditions of a config that cannot be used as it is written. */
    static List<Condition> refused(List<Condition> old, String why, String now, long generation) {
        return List.of(condition(old, Condition.ACCEPTED, Condition.Status.False, "Invalid", why, now, generation));
    }

    /** The conditions of a config whose workers cannot be started, as an object of their name is somebody else's. */
    static List<Condition> clash(List<Condition> old, String why, String now, long generation) {
        return List.of(condition(old, Condition.ACCEPTED, Condition.Status.False, "NameClash", why, now, generation),
                condition(old, READY, Condition.Status.False, "NameClash", why, now, generation));
    }

    private static Condition condition(List<Condition> old, String type, Condition.Status status, String reason,
            String message, String now, long generation) {
        String since = old.stream().filter(one -> one.type().equals(type) && one.status() == status).findFirst()
                .map(Condition::lastTransitionTime).orElse(now);
        return new Condition(type, status, reason, message, since, generation);
    }
}
