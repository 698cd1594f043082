package dev.highlander.console.internal;

import dev.highlander.console.model.WorkloadControl;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.eclipse.jetty.util.Fields;

/** Parses the parameters of a query. An invalid value throws {@link InvalidRequest}. */
final class QueryParameters {
    private static final Pattern TEXT = Pattern.compile("[a-z0-9][-a-z0-9.]{0,252}");
    private static final int MAX_NUMBER = 10_000_000;

    private QueryParameters() {}

    /** The fields {@code set.NAME=VALUE}. */
    static Map<String, String> runParameters(Fields query) {
        Map<String, String> parameters = new LinkedHashMap<>();
        for (Fields.Field field : query) {
            String[] parts = field.getName().split("\\.", 2);
            if (!parts[0].equals("set")) {
                continue;
            }
            if (parts.length < 2 || field.getValues().size() != 1) {
                throw new InvalidRequest(400, field.getName() + ": expected set.NAME=VALUE, once for each name");
            }
            parameters.put(parts[1], field.getValue());
        }
        return parameters;
    }

    static WorkloadControl.LogPart logPart(Fields query) {
        return new WorkloadControl.LogPart(text(query, "pod"), text(query, "container"), flag(query, "previous"),
                number(query, "tail"), number(query, "sinceSeconds"),
                time(query, "sinceTime"), flag(query, "timestamps"));
    }

    static Optional<Instant> time(Fields query, String name) {
        return read(query, name, "a time such as 2026-03-14T12:00:00Z", text -> {
            try {
                return Optional.of(Instant.parse(text));
            } catch (DateTimeParseException e) {
                return Optional.empty();
            }
        });
    }

    static Instant requiredTime(Fields query, String name) {
        return time(query, name).orElseThrow(() -> new InvalidRequest(400,
                "the parameter " + name + " is missing; expected a time such as 2027-03-01T02:00:00Z"));
    }

    static Optional<String> text(Fields query, String name) {
        return read(query, name, "a name", text -> Optional.of(text).filter(it -> TEXT.matcher(it).matches()));
    }

    static Optional<Integer> number(Fields query, String name) {
        return read(query, name, "a whole number from 0 to " + MAX_NUMBER,
                text -> text.matches("[0-9]{1,8}") && Integer.parseInt(text) <= MAX_NUMBER
                        ? Optional.of(Integer.valueOf(text))
                        : Optional.empty());
    }

    static boolean flag(Fields query, String name) {
        return read(query, name, "true or false", text -> switch (text) {
            case "true" -> Optional.of(true);
            case "false" -> Optional.of(false);
            default -> Optional.<Boolean>empty();
        }).orElse(false);
    }

    static <T> Optional<T> read(Fields query, String name, String expected,
            Function<String, Optional<T>> reading) {
        String text = query.getValue(name);
        if (text == null || text.isEmpty()) {
            return Optional.empty();
        }
        Optional<T> value = reading.apply(text);
        if (value.isEmpty()) {
            throw new InvalidRequest(400, name + ": expected " + expected);
        }
        return value;
    }
}
