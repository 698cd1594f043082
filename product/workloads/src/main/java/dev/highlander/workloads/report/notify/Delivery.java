package dev.highlander.workloads.report.notify;

import dev.highlander.resources.config.NotificationConfig.MessageFormat;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The result of one request.
 *
 * @param error quotes neither the URL nor the response, which may repeat it
 * @param retryAfter the seconds that the receiver has asked to wait
 */
record Delivery(Status status, String error, long retryAfter) {
    static final Delivery SUCCESS = new Delivery(Status.DELIVERED, "", 0);
    private static final Pattern DISCORD_DELAY = Pattern.compile("\"retry_after\"\\s*:\\s*([0-9.]+)");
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
        long delay = retryAfter.or(() -> DISCORD_DELAY.matcher(body).results().findFirst().map(match -> match.group(1)))
                .filter(text -> text.matches("[0-9]+(\\.[0-9]+)?"))
                .map(text -> (long) Math.ceil(Double.parseDouble(text))).orElse(0L);
        return new Delivery(revoked || List.of(400, 413, 422).contains(code) ? Status.REJECTED : Status.RETRY,
                "HTTP " + code + (code / 100 == 3 ? "; redirects are not followed" : ""), Math.min(delay, MAX_DELAY));
    }
}
