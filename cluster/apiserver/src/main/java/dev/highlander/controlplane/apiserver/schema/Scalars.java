package dev.highlander.controlplane.apiserver.schema;

import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.regex.Pattern;

/** Validates and canonicalizes formatted strings: timestamps (UTC), bytes (base64) and quantities. */
final class Scalars {
    /** The format of MicroTime. The OpenAPI definitions use {@code date-time} for both Time and MicroTime. */
    static final String MICRO_TIME = "micro-time";

    private static final DateTimeFormatter MICROS = DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSSSS'Z'",
            Locale.ROOT);
    private static final DateTimeFormatter SECONDS = DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss'Z'",
            Locale.ROOT);

    private static final Pattern WITH_MICROS = Pattern.compile(".{19}\\.\\d{6}\\D.*");

    private Scalars() {}

    /**
     * Returns the canonical form of a string in a built-in field of this format.
     *
     * @throws DocumentException if the string is invalid for the format
     */
    static String canonical(String format, String text) {
        return switch (format) {
            case "date-time" -> time(text, false);
            case MICRO_TIME -> time(text, true);
            case "byte" -> base64(text);
            default -> text;
        };
    }

    /** Replaces unpaired surrogates with U+FFFD, as Go does. They could not be encoded as UTF-8. */
    static String wellFormed(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isSurrogate(text.charAt(i))) {
                return repaired(text);
            }
        }
        return text;
    }

    private static String repaired(String text) {
        StringBuilder whole = new StringBuilder(text.length());
        text.codePoints().forEach(c -> {
            boolean half = c >= Character.MIN_SURROGATE && c <= Character.MAX_SURROGATE;
            whole.appendCodePoint(half ? 0xFFFD : c);
        });
        return whole.toString();
    }

    /** Returns the canonical form of a quantity. */
    static String quantity(String text) {
        return Quantity.isPlainlyCanonical(text) ? text : Quantity.parse(text.strip()).toString();
    }

    private static String time(String text, boolean micros) {
        if (!micros && isPlainUtc(text)) {
            return text;
        }
        if (micros && !WITH_MICROS.matcher(text).matches()) {
            throw new DocumentException("parsing time \"" + text + "\" as \"2006-01-02T15:04:05.000000Z07:00\": "
                    + "the seconds must have six decimal places");
        }
        LocalDateTime utc = parseTime(text).withOffsetSameInstant(ZoneOffset.UTC).toLocalDateTime();
        return micros ? MICROS.format(utc) : SECONDS.format(utc.truncatedTo(ChronoUnit.SECONDS));
    }

    /** Parses an RFC 3339 timestamp. */
    static OffsetDateTime parseTime(String text) {
        // java.time accepts shapes that RFC 3339 does not: no seconds, lower-case letters, hour 24.
        boolean hour24 = text.length() > 12 && text.charAt(11) == '2' && text.charAt(12) == '4';
        if (text.length() < 20 || text.charAt(10) != 'T' || text.charAt(16) != ':' || hour24) {
            throw notATime(text);
        }
        try {
            return OffsetDateTime.parse(text);
        } catch (DateTimeException e) {
            throw notATime(text);
        }
    }

    private static DocumentException notATime(String text) {
        return new DocumentException(
                "parsing time \"" + text + "\" as \"2006-01-02T15:04:05Z07:00\": cannot parse \"" + text
                        + "\" as \"2006\"");
    }

    /**
     * A fast check for a valid UTC timestamp with whole seconds, which is already canonical. May return false for a
     * valid one.
     */
    private static boolean isPlainUtc(String text) {
        return text.length() == 20 && text.charAt(19) == 'Z' && text.charAt(4) == '-' && text.charAt(7) == '-'
                && text.charAt(10) == 'T' && text.charAt(13) == ':' && text.charAt(16) == ':' && number(text, 0, 4) >= 0
                && within(text, 5, 1, 12) && within(text, 8, 1, 28) && within(text, 11, 0, 23)
                && within(text, 14, 0, 59)
                && within(text, 17, 0, 59);
    }

    private static boolean within(String text, int at, int least, int most) {
        int value = number(text, at, at + 2);
        return value >= least && value <= most;
    }

    private static int number(String text, int from, int to) {
        int value = 0;
        for (int i = from; i < to; i++) {
            int digit = text.charAt(i) - '0';
            if (digit < 0 || digit > 9) {
                return -1;
            }
            value = value * 10 + digit;
        }
        return value;
    }

    /** Removes line breaks, which Go ignores in base64, and validates the rest. */
    private static String base64(String text) {
        String plain = text.indexOf('\n') < 0 && text.indexOf('\r') < 0
                ? text
                : text.replace("\n", "").replace("\r", "");
        int fault = base64Fault(plain);
        if (fault >= 0) {
            throw new DocumentException("illegal base64 data at input byte " + fault);
        }
        return plain;
    }

    /** The index of the first error in standard padded base64, or -1 if the string is valid. */
    static int base64Fault(String text) {
        int length = text.length();
        int end = length;
        while (end > 0 && length - end < 2 && text.charAt(end - 1) == '=') {
            end--;
        }
        for (int i = 0; i < end; i++) {
            char c = text.charAt(i);
            boolean letter = (c >= 'A' && c <= 'Z') || (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '+'
                    || c == '/';
            if (!letter) {
                return i;
            }
        }
        return length % 4 == 0 && end % 4 != 1 ? -1 : length;
    }
}
