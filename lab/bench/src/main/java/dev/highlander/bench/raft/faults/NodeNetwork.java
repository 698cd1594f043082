package dev.highlander.bench.raft.faults;

import dev.highlander.ownership.raft.RaftMember;
import java.io.IOException;
import java.util.List;

/** The network of a test group, in which each direction between two nodes can be cut. Not thread-safe. */
interface NodeNetwork extends AutoCloseable {
    /** A description for the report. */
    String name();

    /** The nodes and their advertised addresses. */
    List<RaftMember> members();

    /** The prefix of a node's command line. */
    List<String> before(String id);

    /** Extra flags for a node's JVM. */
    List<String> flags(String id);

    /** Silently drops all traffic from one node to another. */
    void cut(String from, String to) throws IOException, InterruptedException;

    /** Removes all cuts. */
    void heal() throws IOException, InterruptedException;

    /** Tears down the network. Idempotent. */
    @Override
    void close();
}
