package dev.highlander.controlplane.node.network;

import java.io.IOException;

/** A userspace proxy for one address and port. */
interface Forwarder extends AutoCloseable {
    /**
     * Opens the listener.
     *
     * @throws java.net.BindException if the address is not this machine's, or its port is taken
     * @throws IOException if it cannot be opened for another reason
     */
    static Forwarder open(Frontend.Listen listen, Backends backends) throws IOException {
        return switch (listen.protocol()) {
            case TCP -> TcpForwarder.open(listen, backends);
            case UDP -> UdpForwarder.open(listen, backends);
        };
    }

    /** Stops listening, and frees the port before returning. Open connections continue. Idempotent. */
    @Override
    void close();
}
