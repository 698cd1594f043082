package dev.highlander.controlplane.node.network.dns;

import java.util.concurrent.CompletableFuture;

/**
 * A listener thread. The JDK defers closing a socket to the thread that is blocked on it, so the address is free only
 * once that thread has exited.
 */
public final class Listening {
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

    /** Starts a loop that ends when its socket is closed. Call it only once. */
    public void start(String name, Runnable loop) {
        Thread.ofVirtual().name(name).start(() -> {
            try {
                loop.run();
            } finally {
                ended.complete(true);
            }
        });
    }

    /** Waits for the loop to end. Uninterruptible, because closing threads are often interrupted. */
    public void awaitEnd() {
        ended.join();
    }
}
