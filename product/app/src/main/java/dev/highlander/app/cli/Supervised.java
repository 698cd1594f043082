package dev.highlander.app.cli;

import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * The behaviour of a child process that another Highlander process supervises. It ignores Ctrl-C, which the terminal
 * sends to both, and exits when its supervisor is gone.
 */
public final class Supervised {
    private static final String PROPERTY = "highlander.supervised";
    /** The JVM option that marks a supervised process. Its standard input must be a pipe from the supervisor. */
    public static final String OPTION = "-D" + PROPERTY + "=true";
    /** The exit code after SIGKILL. */
    private static final int KILLED = 137;

    private Supervised() {}

    /** Enables this behaviour if the process was started with {@link #OPTION}. */
    static void begin() {
        if (Boolean.getBoolean(PROPERTY)) {
            Signals.on("INT", () -> {});
            Signals.on("HUP", () -> {});
            Thread.ofPlatform().daemon().name("supervised").start(Supervised::awaitOrphaned);
        }
    }

    /**
     * Whether to retry a failed connection. A supervised process sleeps briefly and retries, because its supervisor may
     * still be starting the server. Any other returns false at once.
     */
    public static boolean waits() {
        if (!Boolean.getBoolean(PROPERTY)) {
            return false;
        }
        try {
            return !new CountDownLatch(1).await(1, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** A byte on standard input forces a stop that is in progress. End of input means that the supervisor has died. */
    private static void awaitOrphaned() {
        try {
            int read = System.in.read();
            while (read >= 0) {
                ForcedStop.request();
                read = System.in.read();
            }
        } catch (IOException _) {
            // A read error also means that the supervisor is gone.
        }
        // The supervisor was killed, so halt too. The next start adopts the running programs.
        Runtime.getRuntime().halt(KILLED);
    }
}
