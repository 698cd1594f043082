package dev.highlander.workloads.base.reasons;

/**
 * The status fields that only some kinds have.
 *
 * @param podName the pod of a process; empty for other kinds
 * @param restarts how many times it was started again
 * @param failures how many pods of a process failed one after the other
 * @param replicas pods of a service or persistent set
 * @param readyReplicas those of them that are ready
 * @param selector selects those pods
 * @param activeJobs runs of a cron job that have not ended
 * @param lastScheduleTime when a cron job last began to run; empty if it never did
 */
public record Figures(String podName, int restarts, int failures, int replicas, int readyReplicas, String selector,
        int activeJobs, String lastScheduleTime) {
    /** Of a process. */
    public static Figures ofProcess(String podName, int restarts, int failures) {
        return new Figures(podName, restarts, failures, 0, 0, "", 0, "");
    }

    /** Of a service or persistent set. */
    public static Figures ofReplicas(int restarts, int replicas, int readyReplicas, String selector) {
        return new Figures("", restarts, 0, replicas, readyReplicas, selector, 0, "");
    }

    /** Of a cron job. */
    public static Figures ofRuns(int activeJobs, String lastScheduleTime) {
        return new Figures("", 0, 0, 0, 0, "", activeJobs, lastScheduleTime);
    }
}
