package dev.highlander.controlplane.node.network.dns;

import java.util.concurrent.CompletableFuture;

/**
 * The thread that waits at a socket. The JDK leaves the closing of a socket to whoever waits at it, so the address is free only when that
 * thread has ended.
 */
public final class Listening {
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

    /** Runs a loop that ends when its socket is closed; once. */
    public void start(String name, Runnable loop) {
        Thread.ofVirtual().name(name).start(() -> {
            try {
                loop.run();
            } finally {
                ended.complete(true);
            }
        });
    }

    /** Returns when the loop has ended, also to a thread that is interrupted, as those are that close. */
    public void awaitEnd() {
        ended.join();
    }
}
