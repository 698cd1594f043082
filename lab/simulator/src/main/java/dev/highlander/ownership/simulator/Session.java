package dev.highlander.ownership.simulator;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.LeaseName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** The client-side and server-side state of one simulated database session. */
final class Session {
    private final LeaseServer server;
    private final Machine client;
    private final int incarnation;
    private final Network.Link toClient;
    private final List<Watch> watches;
    private final Map<LeaseName, Epoch> seen;
    private boolean open = true;
    private boolean listed = true;
    private boolean severed;
    private boolean cutOff;

    /** A subscription to a lease's changes. */
    record Watch(LeaseName lease, Consumer<LeaseName> listener) {}

    Session(LeaseServer server, Machine client, Network.Link toClient, List<Watch> watches,
            Map<LeaseName, Epoch> seen) {
        this.server = server;
        this.client = client;
        this.incarnation = client.incarnation();
        this.toClient = toClient;
        this.watches = new ArrayList<>(watches);
        this.seen = seen;
    }

    LeaseServer server() {
        return server;
    }

    Machine client() {
        return client;
    }

    List<Watch> watches() {
        return watches;
    }

    /** The highest epoch of each lease that the client has seen, on any of its sessions. */
    Map<LeaseName, Epoch> seen() {
        return seen;
    }

    /** Whether the server still considers the session open. */
    boolean isOpen() {
        return open;
    }

    void close() {
        open = false;
    }

    /** Whether the server's list of sessions still shows it, as it does for a moment after its end. */
    boolean isListed() {
        return listed;
    }

    void delisted() {
        listed = false;
    }

    /** Whether all of the client's connections to the server ended along with this session. */
    boolean isSevered() {
        return severed;
    }

    /** Ends the session and all of the client's other connections, as a server crash does. */
    void sever() {
        open = false;
        listed = false;
        severed = true;
    }

    /** Ends the session in a way that the server takes for the client's exit. */
    void cutOff() {
        open = false;
        cutOff = true;
    }

    /** Whether the server believes that the client has exited although it is still running. */
    boolean isMistakenForDead() {
        return cutOff && client.isUp() && client.incarnation() == incarnation;
    }

    /** Sends a notification, which may be lost, to each subscriber of the lease. */
    void wake(LeaseName lease, Network network) {
        for (Watch watch : watches) {
            if (watch.lease.equals(lease)) {
                network.send(toClient, client, incarnation, () -> watch.listener.accept(lease));
            }
        }
    }
}
