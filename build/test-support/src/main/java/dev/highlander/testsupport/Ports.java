package dev.highlander.testsupport;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/**
 * Allocates TCP ports for servers that cannot listen on port 0.
 *
 * <p>A port that the kernel chose, and that was closed again, can go to any outgoing connection before the server binds it. These ports
 * lie below the ephemeral range instead. Each JVM reserves blocks of them by listening on a block's first port until it exits, so
 * concurrent JVMs never get the same port, and no JVM gets one twice.
 */
public final class Ports {
    private static final int FIRST = 10_000;
    private static final int BLOCK_SIZE = 50;
    /** A Redis Cluster node also listens on its port + 10,000, which is then neither ours nor ephemeral. */
    private static final int BLOCKS = 200;
    private static final Ports OF_THIS_JVM = new Ports();

    /** Referenced, because a socket that is collected is closed. */
    private final List<ServerSocket> reservations = new ArrayList<>();
    private int next;
    private int end;

    Ports() {}

    /** A port on which nothing listens, and nothing will until the caller does. */
    public static int next() {
        return OF_THIS_JVM.allocate();
    }

    /** Several such ports. */
    public static List<Integer> next(int count) {
        return Stream.generate(Ports::next).limit(count).toList();
    }

    synchronized int allocate() {
        try {
            while (true) {
                if (next == end) {
                    reserveBlock();
                }
                int port = next++;
                if (isFree(port)) {
                    return port;
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void reserveBlock() throws IOException {
        // A random start avoids the block of a JVM that has just exited, whose children may still run.
        int start = ThreadLocalRandom.current().nextInt(BLOCKS);
        for (int i = 0; i < BLOCKS; i++) {
            int first = FIRST + (start + i) % BLOCKS * BLOCK_SIZE;
            try {
                reservations.add(new ServerSocket(first, 1, InetAddress.getLoopbackAddress()));
            } catch (BindException taken) {
                continue;
            }
            next = first + 1;
            end = first + BLOCK_SIZE;
            return;
        }
        throw new BindException("all " + BLOCKS + " blocks of test ports from " + FIRST + " are reserved by "
                + "other JVMs, or by this one (" + reservations.size() + "); end test JVMs that were left behind");
    }

    private static boolean isFree(int port) throws IOException {
        try (ServerSocket probe = new ServerSocket(port)) {
            return probe.isBound();
        } catch (BindException taken) {
            return false;
        }
    }
}
