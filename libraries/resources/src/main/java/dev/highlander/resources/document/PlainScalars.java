package dev.highlander.resources.document;

import dev.highlander.resources.document.Value.Look;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Interprets unquoted YAML scalars as kubectl does. That includes YAML 1.1 booleans such as {@code yes}, and numbers
 * with {@code _} or the prefixes 0, 0o, 0x and 0b.
 */
final class PlainScalars {
    private static final Set<String> NULL = Set.of("", "~", "null", "Null", "NULL");
    private static final Set<String> TRUE = Set.of("true", "True", "TRUE", "yes", "Yes", "YES", "y", "Y", "on", "On",
            "ON");
    private static final Set<String> FALSE = Set.of("false", "False", "FALSE", "no", "No", "NO", "n", "N", "off", "Off",
            "OFF");
    private static final Pattern PREFIXED = Pattern
            .compile("([-+]?)0(?:[xX](?<hex>[0-9a-fA-F]+)|[bB](?<binary>[01]+)|[oO]?(?<octal>[0-7]+))");
    private static final Pattern DECIMAL = Pattern.compile("[-+]?(\\.[0-9]+|[0-9]+(\\.[0-9]*)?)([eE][-+]?[0-9]{1,2})?");
    private static final int LONGEST_NUMBER = 80;

    private PlainScalars() {}

    static Look look(String text) {
        if (NULL.contains(text)) {
            return Look.NOTHING;
        }
        if (bool(text).isPresent()) {
            return Look.BOOLEAN;
        }
        return number(text).map(number -> number.scale() == 0 ? Look.INTEGER : Look.DECIMAL).orElse(Look.TEXT);
    }

    static Optional<Boolean> bool(String text) {
        return TRUE.contains(text) || FALSE.contains(text) ? Optional.of(TRUE.contains(text)) : Optional.empty();
    }

    static Optional<BigDecimal> number(String text) {
        if (text.length() > LONGEST_NUMBER || text.startsWith("_")) {
            return Optional.empty();
        }
        String digits = text.replace("_", "");
        Matcher prefixed = PREFIXED.matcher(digits);
        if (prefixed.matches()) {
            String base = prefixed.group("hex") != null ? "hex" : prefixed.group("binary") != null ? "binary" : "octal";
            int radix = switch (base) {
                case "hex" -> 16;
                case "binary" -> 2;
                default -> 8;
            };
            return Optional.of(new BigDecimal(new BigInteger(prefixed.group(1) + prefixed.group(base), radix)));
        }
        return decimal(digits);
    }

    static Optional<BigDecimal> decimal(String text) {
        return text.length() <= LONGEST_NUMBER && DECIMAL.matcher(text).matches()
                ? Optional.of(new BigDecimal(text))
                : Optional.empty();
    }
}
