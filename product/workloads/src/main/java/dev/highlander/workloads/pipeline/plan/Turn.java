package dev.highlander.workloads.pipeline.plan;

/**
 * Whether one of a process's copies may be replaced now.
 *
 * @param mark the value of {@link Marks#COPIES} that its pods should have; empty for a workload that is no copy
 * @param obstacle why it keeps its outdated pod, for people; empty if it need not
 * @param failed whether the obstacle is a new copy that fails
 */
public record Turn(String mark, String obstacle, boolean failed) {
    /** How an obstacle begins that is another copy. */
    public static final String KEEPS_OLD = "keeps its old program until ";
    /** For a workload that is no copy. */
    public static final Turn NONE = new Turn("", "", false);

    public boolean waits() {
        return !obstacle.isEmpty();
    }
}
