package dev.highlander.controlplane.conformance;

import java.util.List;

/** Rollout scenarios for a singleton, each with the desired state before and after. */
@SuppressWarnings("ImmutableEnumChecker") // the lists are immutable
enum RollOut {
    CREATION(List.of(), List.of(Wanted.P)),
    CHANGE(List.of(Wanted.P), List.of(Wanted.P.running("2"))),
    MOVE_OF_NAMESPACE(List.of(Wanted.P), List.of(Wanted.P.in("b"))),
    RENAME(List.of(Wanted.P), List.of(Wanted.P.called("q"))),
    SUSPENSION(List.of(Wanted.P), List.of(Wanted.P.suspended(true))),
    RESUMPTION(List.of(Wanted.P.suspended(true)), List.of(Wanted.P)),
    DELETION(List.of(Wanted.P), List.of());

    final List<Wanted> before;
    final List<Wanted> after;

    RollOut(List<Wanted> before, List<Wanted> after) {
        this.before = before;
        this.after = after;
    }

    /**
     * The desired state of a singleton.
     *
     * @param place the letter of one of the tenant's two namespaces
     * @param version the image version
     */
    record Wanted(String place, String name, String version, boolean suspend) {
        static final Wanted P = new Wanted("a", "p", "1", false);

        Wanted running(String other) {
            return new Wanted(place, name, other, suspend);
        }

        Wanted in(String other) {
            return new Wanted(other, name, version, suspend);
        }

        Wanted called(String other) {
            return new Wanted(place, other, version, suspend);
        }

        Wanted suspended(boolean now) {
            return new Wanted(place, name, version, now);
        }
    }
}
