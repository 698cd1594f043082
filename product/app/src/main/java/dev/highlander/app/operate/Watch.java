package dev.highlander.app.operate;

import dev.highlander.app.UserError;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;

/** Looks again and again. A controller that does not answer is waited for: it may be starting again. */
public final class Watch {
    private static final Duration PERIOD = Duration.ofSeconds(1);

    private Watch() {}

    /** One look, which prints what is new. */
    @FunctionalInterface
    public interface Look {
        /** Looks. */
        void look() throws IOException, InterruptedException;
    }

    /**
     * Looks every second until the thread is interrupted. What fails at the first look is thrown.
     *
     * @param err told once when nobody answers any more
     */
    public static void everySecond(PrintWriter err, Look look) throws IOException, InterruptedException {
        look.look();
        boolean lost = false;
        while (true) {
            Thread.sleep(PERIOD);
            try {
                look.look();
                lost = false;
            } catch (UserError | ConsoleClient.RefusedException e) {
                if (!lost) {
                    err.println("highlander: " + e.getMessage() + "; retrying");
                    err.flush();
                }
                lost = true;
            }
        }
    }
}
