package dev.highlander.resources.internal;

import dev.highlander.resources.Workload;
import java.util.Optional;

/** How the {@code copies} of a process are marked. Each copy is an ordinary process, and its spec does not say how many there are. */
public final class Copies {
    public static final int MAX = 100;
    /** The variable with a copy's number, from 1. */
    public static final String VARIABLE = "HIGHLANDER_COPY";
    /** The label with the name of the entry that a copy comes from. */
    public static final String LABEL = "highlander.plexobject.io/copy-of";

    private Copies() {}

    public static String name(String entry, int number) {
        return entry + "-" + number;
    }

    /** The name of the entry that a workload is a copy of. */
    public static Optional<String> entryOf(Workload workload) {
        return workload.spec().map(spec -> spec.template().labels().get(LABEL));
    }
}
