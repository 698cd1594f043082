package dev.highlander.console.model;

import java.util.List;
import java.util.Optional;

/** Lists the servers of {@code highlander up}, and takes them out of service. Each method may block, and throws {@link RefusedException} with the reason. */
public interface ServerControl {
    /** All servers, sorted by name. */
    List<Server> list();

    /** Starts nothing more on a server, and moves the workers that another server can run. Returns a message for the user, without waiting. */
    String drain(String name);

    /** Moves the workers that a drain could not move before, and now can. Call it every few seconds. */
    default void continueDrains() {}

    /** Lets a drained server start programs again. Returns a message for the user. */
    String resume(String name);

    /**
     * Forgets a server that has stopped, so that its programs start elsewhere. Returns a message for the user.
     *
     * @param confirmedOff whether the user has made sure that none of its programs still runs
     */
    String remove(String name, boolean confirmedOff);

    /**
     * Removes a server that is known to be off, unless it has been removed already, and forces the failover of the
     * leases that it holds. Returns a message for the user.
     */
    default String removeAndForceFailover(String name) {
        throw new RefusedException("this controller cannot force a failover");
    }

    /** Why no server should be stopped now, in sentences for the user. Empty if any one server may be stopped. */
    default List<String> stopBlockers() {
        throw new RefusedException("this controller cannot tell whether a server may be stopped");
    }

    /** A server's state. {@code Stopped} means that it has announced its stop, and {@code Unreachable} that its heartbeats are missing. */
    enum State {
        Ready, Draining, Drained, Stopped, Unreachable
    }

    /**
     * One server.
     *
     * @param self whether it serves this console
     * @param drainRequested true from {@link #drain} until {@link #resume}, also while it is down
     * @param clockOffsetMillis how far its clock is ahead of this console's; empty if that is unknown
     * @param startProblem why it cannot start programs although it is alive; empty if it can
     * @param capacityProblem why the other servers could not take all its workers; empty if they could
     */
    record Server(String name, boolean self, State state, boolean drainRequested, String version,
            Optional<Long> clockOffsetMillis, List<Program> programs, String startProblem, String capacityProblem) {}

    /**
     * A program that has not ended, as far as its server has reported.
     *
     * @param run the name of the run; empty for a worker
     * @param staysBecause why a drain leaves this worker running; empty if it moves, and for a run
     */
    record Program(String namespace, String name, String run, boolean stopping, String staysBecause) {}
}
