package dev.highlander.app.cli;

import java.io.FileInputStream;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicReference;

/** Handles SIGHUP, which either asks for a reload of the configuration or reports that the terminal has closed. */
public final class Hangup {
    private static final String TERMINAL = "/dev/tty";
    /** A process has one handler for each signal, so only its action is replaced. */
    private static final AtomicReference<Runnable> ACTION = new AtomicReference<>(() -> {});

    private Hangup() {}

    /**
     * Makes SIGHUP reload the configuration. If the process's terminal has closed, the signal still ends it. Does
     * nothing on a platform without SIGHUP.
     */
    public static void reloads(Runnable reload) {
        boolean inTerminal = hasTerminal();
        ACTION.set(() -> {
            if (inTerminal && !hasTerminal()) {
                // The shutdown hooks wait for the foreground job, which must not block the signal's thread.
                Thread.ofPlatform().name("hangup").start(() -> System.exit(129));
            } else {
                reload.run();
            }
        });
        Signals.on("HUP", () -> ACTION.get().run());
    }

    private static boolean hasTerminal() {
        try (FileInputStream _ = new FileInputStream(TERMINAL)) {
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
