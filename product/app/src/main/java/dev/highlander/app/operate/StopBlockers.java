package dev.highlander.app.operate;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.app.cli.ConsoleException;
import dev.highlander.app.cli.UserError;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/** Asks a console why no server should be stopped now, and waits until there is no such reason. */
record StopBlockers(ConsoleClient console) {
    static final String NONE = "any one server may be stopped now";
    private static final Duration PERIOD = Duration.ofMillis(500);

    /** One line that says whether a server may be stopped. */
    String verdict() throws IOException, InterruptedException {
        String blockers = read();
        return blockers.isEmpty() ? NONE : "do not stop a server now: " + blockers;
    }

    /** Returns whether a server may be stopped. The wait outlasts a restart of the server, and an outage of the database. */
    boolean await(Duration timeout, LongSupplier nanos, PrintWriter err) throws IOException {
        long start = nanos.getAsLong();
        String shown = "";
        try {
            for (String blockers = read(); !blockers.isEmpty(); blockers = read()) {
                if (nanos.getAsLong() - start >= timeout.toNanos()) {
                    err.println("highlander: gave up waiting until a server may be stopped: " + blockers);
                    return false;
                }
                if (!blockers.equals(shown)) {
                    err.println("waiting: " + blockers);
                    err.flush();
                    shown = blockers;
                }
                Thread.sleep(PERIOD);
            }
            return true;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Empty if a server may be stopped. Whatever keeps the console from telling counts as a reason. */
    private String read() throws IOException, InterruptedException {
        try {
            List<String> blockers = new ArrayList<>();
            for (JsonNode blocker : console.get("api/servers/stop-blockers", Map.of())) {
                blockers.add(blocker.asText());
            }
            return String.join("; ", blockers);
        } catch (ConsoleException e) {
            return e.code() == HttpURLConnection.HTTP_NOT_FOUND
                    ? "only `highlander up` can tell"
                    : String.valueOf(e.getMessage());
        } catch (UserError e) {
            return String.valueOf(e.getMessage());
        }
    }
}
