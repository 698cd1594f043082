package dev.highlander.bench.election.server;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.random.RandomGenerator;

/**
 * Finds ports for servers that must restart on the same port. They are below the ephemeral range, where an outgoing
 * connection, even one to that same port, could take the port while the server is down.
 */
public final class Ports {
    private static final int FIRST = 20_000;
    private static final int LAST = 31_999;
    private static final int TRIES = 1_000;

    private Ports() {}

    /** Returns a loopback port that is currently free. */
    public static int free() throws IOException {
        RandomGenerator random = RandomGenerator.getDefault();
        for (int tries = 0; tries < TRIES; tries++) {
            int port = random.nextInt(FIRST, LAST + 1);
            try (ServerSocket socket = new ServerSocket()) {
                socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
                return port;
            } catch (IOException e) {
                // The port is in use, so try another.
            }
        }
        throw new IOException("no free port from " + FIRST + " to " + LAST);
    }
}
