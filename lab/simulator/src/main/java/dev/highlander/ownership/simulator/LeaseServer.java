package dev.highlander.ownership.simulator;

import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseRequest;
import java.util.List;
import java.util.function.Consumer;

/** A simulated server that executes each lease request atomically. */
interface LeaseServer {
    Machine machine();

    /**
     * Executes a batch of requests.
     *
     * @param session the session on which it was sent
     * @param answer receives the responses once they may be sent
     */
    void execute(List<LeaseRequest> batch, Session session, Consumer<List<LeaseAnswer>> answer);

    /** Opens a session. */
    void open(Session session);

    /** Called when the server notices that a client has disconnected. */
    void closed(Session session);

    /** Rebinds a client's leases to its new session, in stores that bind leases to sessions. */
    default void moved(Session from, Session to) {}
}
