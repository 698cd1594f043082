package dev.highlander.resources.internal;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Validates the values of a cron job's {@code parameters}, both the defaults and those given for a single run. */
public final class ParameterValues {
    /** The history stores them with each run. */
    private static final int MAX_BYTES = 1024;

    private ParameterValues() {}

    /** What is wrong with the values of all parameters; null if nothing is. It quotes no value. */
    public static @Nullable String problem(Map<String, String> values) {
        int bytes = 0;
        for (Map.Entry<String, String> parameter : values.entrySet()) {
            if (parameter.getValue().chars().anyMatch(Character::isISOControl)) {
                return "the value of " + parameter.getKey() + " must be one line without control characters";
            }
            bytes += (parameter.getKey() + parameter.getValue()).getBytes(StandardCharsets.UTF_8).length;
        }
        if (bytes > MAX_BYTES) {
            return "the names and values of the parameters take " + bytes + " bytes, and " + MAX_BYTES
                    + " is the limit; pass the name of a file instead";
        }
        return null;
    }
}
