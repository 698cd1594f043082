package dev.highlander.controlplane.node.fleet;

import java.time.Duration;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.random.RandomGenerator;

/**
 * A range of durations from which a value is drawn at random.
 *
 * @param least the minimum, not negative
 * @param most the maximum, at least {@code least}
 */
public record Span(Duration least, Duration most) {
    /** Always zero. */
    public static final Span NONE = new Span(Duration.ZERO, Duration.ZERO);

    private static final Pattern AMOUNT = Pattern.compile("(\\d{1,9})(ms|s|m|h)");
    private static final Map<String, Duration> UNITS = Map.of("ms", Duration.ofMillis(1), "s", Duration.ofSeconds(1),
            "m", Duration.ofMinutes(1), "h", Duration.ofHours(1));

    public Span {
        if (least.isNegative() || most.compareTo(least) < 0) {
            throw new IllegalArgumentException(
                    "a span from " + least + " to " + most + ": expected 0 <= least <= most");
        }
    }

    /**
     * Reads {@code 500ms}, {@code 2s}, {@code 1m}, {@code 1h}, or a range of them such as {@code 2s..5s}.
     *
     * @throws IllegalArgumentException with a message that says what was found and expected
     */
    public static Span parse(String text) {
        int dots = text.indexOf("..");
        try {
            return dots < 0
                    ? new Span(amount(text), amount(text))
                    : new Span(amount(text.substring(0, dots)), amount(text.substring(dots + 2)));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "'" + text + "': expected a time such as 500ms, 2s or 1m, or a range of them such as 2s..5s", e);
        }
    }

    /** Draws a uniformly distributed duration. */
    Duration pick(RandomGenerator random) {
        long width = most.minus(least).toMillis();
        return width == 0 ? least : least.plusMillis(random.nextLong(width + 1));
    }

    private static Duration amount(String text) {
        Matcher matcher = AMOUNT.matcher(text.strip());
        if (!matcher.matches()) {
            throw new IllegalArgumentException(text);
        }
        return UNITS.getOrDefault(matcher.group(2), Duration.ZERO).multipliedBy(Long.parseLong(matcher.group(1)));
    }
}
