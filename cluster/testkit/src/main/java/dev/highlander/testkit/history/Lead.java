package dev.highlander.testkit.history;

/**
 * A node's own report that it was the Raft leader and accepted commands.
 *
 * @param node the node's name
 * @param life the node's incarnation, starting at 1
 * @param term the Raft term
 * @param seen the time, in nanoseconds on the machine's monotonic clock
 */
public record Lead(String node, int life, long term, long seen) {}
