package dev.highlander.workloads.base.reasons;

import java.util.Arrays;

/** A {@link Reason} of the controller's, or a name that it passes on. Only the former steers a decision. */
public sealed interface Cause permits Reason, Cause.Quoted {
    /** Of a plan that has nothing to report. */
    Cause NONE = new Quoted("");

    /** As it stands in a condition or an event. */
    String name();

    /** The controller's reason with this name, or else the name itself. */
    static Cause named(String name) {
        return Arrays.stream(Reason.values()).<Cause>map(reason -> reason).filter(reason -> reason.name().equals(name))
                .findFirst().orElseGet(() -> new Quoted(name));
    }

    /** A phase, or a reason from the kubelet, an event or a released type. */
    record Quoted(String name) implements Cause {}
}
