package dev.highlander.app.lifecycle;

import java.io.FileInputStream;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The signal SIGHUP, which means two things: to a server that it shall read its configuration again, and to a program in a terminal that the
 * terminal has gone.
 */
public final class Hangup {
    private static final String TERMINAL = "/dev/tty";
    /** One handler for the process, as a signal has: what it does changes. */
    private static final AtomicReference<Runnable> ACTION = new AtomicReference<>(() -> {});

    private Hangup() {}

    /**
     * From now on the signal reads the configuration again; if this process had a terminal, and it has gone, the signal ends the process as
     * ever. Where there is no such signal, nothing happens.
     */
    public static void reloads(Runnable reload) {
        boolean inTerminal = hasTerminal();
        ACTION.set(() -> {
            if (inTerminal && !hasTerminal()) {
                // The shutdown hooks wait for who is in the foreground; a signal's thread need not.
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
