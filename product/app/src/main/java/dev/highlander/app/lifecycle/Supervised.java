package dev.highlander.app.lifecycle;

import dev.highlander.app.internal.shutdown.ForcedStop;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * What a process does differently that another of ours keeps running: it leaves Ctrl-C, which a terminal sends to both, to that one, and it
 * ends when that one is gone, as nobody would end it later.
 */
public final class Supervised {
    private static final String PROPERTY = "highlander.supervised";
    /** The option of its JVM that makes a process one of these; its standard input must be a pipe from whoever keeps it. */
    public static final String OPTION = "-D" + PROPERTY + "=true";
    /** As of a process that was ended by force. */
    private static final int KILLED = 137;

    private Supervised() {}

    /** Begins to be one, if this process was started so. */
    static void begin() {
        if (Boolean.getBoolean(PROPERTY)) {
            Signals.on("INT", () -> {});
            Signals.on("HUP", () -> {});
            Thread.ofPlatform().daemon().name("supervised").start(Supervised::awaitOrphaned);
        }
    }

    /**
     * Waits a moment, if this is one of these: what it needs is started by the same one, so it is tried again. False at once if not: a
     * person would rather be told.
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

    /** A byte forces a stop that is in progress. The end of the pipe is the end of whoever held it. */
    private static void awaitOrphaned() {
        try {
            int read = System.in.read();
            while (read >= 0) {
                ForcedStop.request();
                read = System.in.read();
            }
        } catch (IOException _) {
            // It is gone in another way.
        }
        // Who kept us was killed. So are we: what we run is found and taken over by the next start.
        Runtime.getRuntime().halt(KILLED);
    }
}
