package dev.highlander.app.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;

/** Polls a console. It retries while the controller does not respond, because that may be restarting. */
public final class Watch {
    private static final Duration PERIOD = Duration.ofSeconds(1);

    private Watch() {}

    /** One poll. */
    @FunctionalInterface
    public interface Look {
        /** Reads the current state, and prints what has changed. */
        void look() throws IOException, InterruptedException;
    }

    /**
     * Polls every second until the thread is interrupted, or standard output is closed. A failure of the first poll is thrown.
     *
     * @param err receives one message when the controller stops responding
     */
    public static void everySecond(PrintWriter err, Look look) throws IOException, InterruptedException {
        look.look();
        boolean lost = false;
        while (!System.out.checkError()) {
            Thread.sleep(PERIOD);
            try {
                look.look();
                lost = false;
            } catch (UserError | ConsoleException e) {
                if (!lost) {
                    err.println("highlander: " + e.getMessage() + "; retrying");
                    err.flush();
                }
                lost = true;
            }
        }
    }
}
