package dev.highlander.testkit.history;

import java.util.Locale;

/**
 * One client request and its outcome. Times are nanoseconds on the machine's monotonic clock.
 *
 * @param client the client, which runs one operation at a time
 * @param node the node that received the request
 * @param key the key
 * @param action the request
 * @param invoked a time no later than the request was sent
 * @param completed a time no earlier than the response arrived or the client gave up
 * @param outcome the result
 */
public record Operation(int client, String node, String key, Action action, long invoked, long completed,
        Outcome outcome) {
    /** Checks that outcome and action fit. */
    public Operation {
        if (completed - invoked < 0) {
            throw new IllegalArgumentException("operation of client " + client + " on key '" + key
                    + "': completed before it was invoked");
        }
        if (outcome instanceof Outcome.Refused && !(action instanceof Action.WriteIf)) {
            throw new IllegalArgumentException("operation of client " + client + " on key '" + key
                    + "': refused, expected that only of a conditional write");
        }
    }

    /** Whether this is a write that was acknowledged as successful. */
    public boolean isAcknowledgedWrite() {
        return outcome instanceof Outcome.Done && !(action instanceof Action.Read);
    }

    /** Describes the operation, with times in milliseconds after {@code since}. */
    String told(long since) {
        String asked = switch (action) {
            case Action.Read _ -> "read";
            case Action.Write(String value) -> "write of '" + value + "'";
            case Action.WriteIf(String value, long expected) ->
                "write of '" + value + "' if of revision " + expected;
        };
        String answer = switch (outcome) {
            case Outcome.Done(Entry entry) -> entry.toString();
            case Outcome.Refused(Entry present) -> "refused, it holds " + present;
            case Outcome.Failed _ -> "failed";
            case Outcome.Unknown _ -> "outcome unknown";
        };
        return String.format(Locale.ROOT, "%s by client %d at node %s from %.3f to %.3f ms: %s", asked, client, node,
                (invoked - since) / 1e6, (completed - since) / 1e6, answer);
    }
}
