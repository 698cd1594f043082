package dev.highlander.controlplane.node.network;

import java.io.IOException;

/** Listens at a front and passes on what comes. */
interface Forwarder extends AutoCloseable {
    /**
     * Opens the listener.
     *
     * @throws java.net.BindException if the address is not this machine's, or its port is taken
     * @throws IOException if it cannot be opened for another reason
     */
    static Forwarder open(Front.Listen listen, Backends backends) throws IOException {
        return switch (listen.protocol()) {
            case TCP -> TcpForwarder.open(listen, backends);
            case UDP -> UdpForwarder.open(listen, backends);
        };
    }

    /** Listens no more: the port is free when this returns. Streams that are open go on to their end. Idempotent. */
    @Override
    void close();
}
