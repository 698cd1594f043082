package dev.highlander.testkit.history;

/**
 * An interval in which a node held the leader's lease, by its own report. Times are nanoseconds on the machine's
 * monotonic clock.
 *
 * @param node the node's name
 * @param life the node's incarnation, starting at 1
 * @param epoch the lease's epoch
 * @param from when the node was notified of the acquisition
 * @param until the earliest of its reported loss, its last known deadline and the end of its process
 */
public record Reign(String node, int life, long epoch, long from, long until) {
    public Reign {
        if (until - from < 0) {
            throw new IllegalArgumentException(
                    "reign of node " + node + " with epoch " + epoch + ": ends before it begins");
        }
    }
}
