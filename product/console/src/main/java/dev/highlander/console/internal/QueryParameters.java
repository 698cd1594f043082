package dev.highlander.console.internal;

import dev.highlander.console.model.WorkloadControl;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.eclipse.jetty.util.Fields;

/** Parses the parameters of a query. An invalid value throws {@link InvalidRequest}. */
public final class QueryParameters {
    private static final Pattern TEXT = Pattern.compile("[a-z0-9][-a-z0-9.]{0,252}");
    private static final int MAX_NUMBER = 10_000_000;

    private final Fields query;

    public QueryParameters(Fields query) {
        this.query = query;
    }

    boolean has(String name) {
        return query.get(name) != null;
    }

    /** The value without validation, or an empty string if the parameter is missing. */
    String raw(String name) {
        return Objects.requireNonNullElse(query.getValue(name), "");
    }

    /** The fields {@code set.NAME=VALUE}. */
    Map<String, String> runParameters() {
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

    WorkloadControl.LogPart logPart() {
        return new WorkloadControl.LogPart(text("pod"), text("container"), flag("previous"),
                number("tail"), number("sinceSeconds"),
                time("sinceTime"), flag("timestamps"), time("untilTime"), flag("allAttempts"));
    }

    Optional<Instant> time(String name) {
        return read(name, "a time such as 2026-03-14T12:00:00Z", text -> {
            try {
                return Optional.of(Instant.parse(text));
            } catch (DateTimeParseException e) {
                return Optional.empty();
            }
        });
    }

    Instant requiredTime(String name) {
        return time(name).orElseThrow(() -> new InvalidRequest(400,
                "the parameter " + name + " is missing; expected a time such as 2027-03-01T02:00:00Z"));
    }

    Optional<String> text(String name) {
        return read(name, "a name", text -> Optional.of(text).filter(it -> TEXT.matcher(it).matches()));
    }

    Optional<Integer> number(String name) {
        return read(name, "a whole number from 0 to " + MAX_NUMBER,
                text -> text.matches("[0-9]{1,8}") && Integer.parseInt(text) <= MAX_NUMBER
                        ? Optional.of(Integer.valueOf(text))
                        : Optional.empty());
    }

    boolean flag(String name) {
        return read(name, "true or false", text -> switch (text) {
            case "true" -> Optional.of(true);
            case "false" -> Optional.of(false);
            default -> Optional.<Boolean>empty();
        }).orElse(false);
    }

    <T> Optional<T> read(String name, String expected,
            Function<String, Optional<T>> parser) {
        String text = raw(name);
        if (text.isEmpty()) {
            return Optional.empty();
        }
        Optional<T> value = parser.apply(text);
        if (value.isEmpty()) {
            throw new InvalidRequest(400, name + ": expected " + expected);
        }
        return value;
    }
}
