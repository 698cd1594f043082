package dev.highlander.workloads.report.notify;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.highlander.resources.config.NotificationConfig.MessageFormat;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The result of one request.
 *
 * @param error quotes neither the URL nor the response, which may repeat it
 * @param retryAfter the seconds that the receiver has asked to wait
 */
record Delivery(Status status, String error, long retryAfter) {
    static final Delivery SUCCESS = new Delivery(Status.DELIVERED, "", 0);
    private static final JsonMapper JSON = new JsonMapper();
    private static final long MAX_DELAY = Duration.ofHours(1).toSeconds();

    enum Status {
        DELIVERED, RETRY, REJECTED
    }

    static Delivery retry(String error) {
        return new Delivery(Status.RETRY, error, 0);
    }

    static Delivery of(MessageFormat format, int code, Optional<String> retryAfter, String body) {
        if (code / 100 == 2) {
            // healthchecks.io responds with 200 to some pings that it ignores.
            return format == MessageFormat.ping && List.of("OK (not found)", "OK (rate limited)").contains(body)
                    ? retry("the ping was ignored: " + body)
                    : SUCCESS;
        }
        // A revoked webhook of Slack or Discord never returns. Elsewhere, a 404 may come from a proxy during a rollout.
        boolean revoked = (format == MessageFormat.slack || format == MessageFormat.discord)
                && List.of(401, 403, 404, 410).contains(code);
        long delay = retryAfter.or(() -> delayInBody(body))
                .filter(text -> text.matches("[0-9]+(\\.[0-9]+)?"))
                .map(text -> (long) Math.ceil(Double.parseDouble(text))).orElse(0L);
        return new Delivery(revoked || List.of(400, 413, 422).contains(code) ? Status.REJECTED : Status.RETRY,
                "HTTP " + code + (code / 100 == 3 ? "; redirects are not followed" : ""), Math.min(delay, MAX_DELAY));
    }

    /** Discord's field. Other receivers' errors need not be JSON. */
    private static Optional<String> delayInBody(String body) {
        try {
            return Optional.of(JSON.readTree(body).path("retry_after").asText());
        } catch (JsonProcessingException _) {
            return Optional.empty();
        }
    }
}
