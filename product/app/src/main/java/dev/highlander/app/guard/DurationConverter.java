package dev.highlander.app.guard;

import dev.highlander.app.cli.UserError;
import dev.highlander.resources.Guard;
import dev.highlander.resources.schema.Spans;
import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads durations as the configuration writes them; a bare number is seconds. */
final class DurationConverter implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
        return Spans.parse(text.matches("[0-9]+") ? text + "s" : text)
                .orElseThrow(() -> new TypeConversionException(
                        "found `" + text + "`, expected a duration such as `15s` or `1m30s`"));
    }

    /** Rejects a value of {@code --lease-duration} that is out of bounds. */
    static void checkLease(Duration duration) {
        if (!Guard.isValidLease(duration)) {
            throw new UserError("--lease-duration: found `" + Spans.format(duration) + "`, expected "
                    + Spans.format(Guard.SHORTEST_LEASE) + " to " + Spans.format(Guard.LONGEST_LEASE));
        }
    }
}
