package dev.highlander.workloads.objects;

import java.util.List;

/**
 * What follows from looking at a workload's objects.
 *
 * @deprecated The controller no longer uses it. Use {@link dev.highlander.workloads.WorkloadController}.
 */
@Deprecated(since = "0.3.0")
public sealed interface Decision {
    /** Something is not as wanted. */
    record Act(List<Change> changes) implements Decision {
        /** Copies the list. */
        public Act {
            changes = List.copyOf(changes);
        }
    }

    /** Everything is as wanted, and how the workload stands is for the cluster's controllers to say. */
    record Settled() implements Decision {}

    /**
     * It cannot be carried out as it is written, or not here.
     *
     * @param reason in one word
     * @param message for people
     * @param touches writes that show a new owner's epoch on what is there, and leave it as it is
     */
    record Refuse(String reason, String message, List<Change> touches) implements Decision {}

    /** It cannot be written at the moment, and is tried again. */
    record Blocked(String reason, String message) implements Decision {}

    /** A newer owner is at work. */
    record Leave(String message) implements Decision {}

    /**
     * Something must be gone first.
     *
     * @param stopping whether nothing comes after it
     */
    record Await(String reason, String message, boolean stopping) implements Decision {}

    /** There is nothing, and nothing is wanted. */
    record Gone() implements Decision {}
}
