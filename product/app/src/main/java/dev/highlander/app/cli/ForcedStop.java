package dev.highlander.app.cli;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The user's request, during a graceful stop, not to wait any longer. There is one for the process, as there is one signal handler. */
public final class ForcedStop {
    /** Wrappers such as timeout(1) forward a Ctrl-C that the terminal has delivered already. */
    private static final Duration DUPLICATE = Duration.ofMillis(200);
    private static final CompletableFuture<Boolean> REQUESTED = new CompletableFuture<>();

    private ForcedStop() {}

    /** Completes at the next Ctrl-C, or at {@link #request}. A repeated SIGTERM does not count: scripts send it until a process has gone. */
    public static CompletionStage<?> onNextInterrupt() {
        long began = System.nanoTime();
        Signals.on("INT", () -> {
            if (System.nanoTime() - began > DUPLICATE.toNanos()) {
                request();
            }
        });
        return REQUESTED;
    }

    /** Forces the stop. */
    public static void request() {
        REQUESTED.complete(true);
    }
}
