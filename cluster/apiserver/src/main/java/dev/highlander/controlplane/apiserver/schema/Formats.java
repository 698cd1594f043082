package dev.highlander.controlplane.apiserver.schema;

import dev.highlander.controlplane.apiserver.schema.internal.GoUrl;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.format.DateTimeFormatter;
import java.time.format.ResolverStyle;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** The string formats that Kubernetes checks in custom resources, as leniently as it does; others are not checked. */
public final class Formats {
    private static final Pattern UUID_SHAPE = Pattern
            .compile("(?i)[0-9a-f]{8}-?[0-9a-f]{4}-?([0-9a-f])[0-9a-f]{3}-?([0-9a-f])[0-9a-f]{3}-?[0-9a-f]{12}");
    private static final Pattern MAC = Pattern.compile("(?i)[0-9a-f]{2}(?=([:-]))(?:(?:\\1[0-9a-f]{2}){5}"
            + "|(?:\\1[0-9a-f]{2}){7}|(?:\\1[0-9a-f]{2}){19})"
            + "|[0-9a-f]{4}(?:(?:\\.[0-9a-f]{4}){2,3}|(?:\\.[0-9a-f]{4}){9})");
    private static final String HOST_CHARACTER = "[0-9\\p{S}\\p{L}]";
    private static final Pattern HOST = Pattern.compile(HOST_CHARACTER + "-?" + HOST_CHARACTER + "*+|(?:"
            + HOST_CHARACTER + "[-0-9\\p{S}\\p{L}]*+(?<!-)\\.)++\\p{L}{2,63}");
    private static final String ATOM = "[^\\x00-\\x20\\x7f()<>\\[\\]:;@\\\\,\".]++";
    private static final String DOTTED = ATOM + "(?:\\." + ATOM + ")*+";
    private static final String QUOTED = "\"(?:[^\"\\\\]|\\\\.)++\"";
    private static final String MAILBOX = "(?:" + DOTTED + "|" + QUOTED + ")@ *+(?:" + DOTTED + "|\\[[0-9a-fA-F:.]++])";
    private static final Pattern EMAIL = Pattern.compile("[ \\t]*+(?:" + MAILBOX + "|(?:" + ATOM + "|" + QUOTED
            + "|[. \\t])*+<" + MAILBOX + ">)[ \\t]*+(?:\\([^()]*+\\)[ \\t]*+)*+");
    private static final Pattern TIME = Pattern
            .compile("(?i)([01]\\d|2[0-3]):[0-5]\\d:[0-5]\\d(.\\d++)?(z|[-+]\\d\\d:\\d\\d)(t.*)?");
    private static final Pattern HEX_COLOR = Pattern.compile("(?i)#?([0-9a-f]{3}|[0-9a-f]{6})");
    private static final String OCTET = "\\s*(?:0|[1-9]\\d?|1\\d\\d|2[0-4]\\d|25[0-5])\\s*";
    private static final Pattern RGB_COLOR = Pattern.compile("rgb\\(" + OCTET + "," + OCTET + "," + OCTET + "\\)");
    private static final Pattern OBJECT_ID = Pattern.compile("(?i)[0-9a-f]{24}");
    private static final Pattern SSN = Pattern.compile("\\d{3}[- ]\\d{2}[- ]\\d{4}");
    private static final Pattern CARD = Pattern.compile("4\\d{12}(\\d{3})?|5[1-5]\\d{14}|6(011|5\\d\\d)\\d{12}"
            + "|3[47]\\d{13}|3(0[0-5]|[68]\\d)\\d{11}|(2131|1800|35\\d{3})\\d{11}");
    private static final DateTimeFormatter DATE = DateTimeFormatter.ofPattern("uuuu-MM-dd", Locale.ROOT)
            .withResolverStyle(ResolverStyle.STRICT);
    private static final int DATE_LENGTH = 10;

    /** By name without dashes. */
    private static final Map<String, Predicate<String>> CHECKS = Map.ofEntries(
            Map.entry("datetime", Formats::dateTime),
            Map.entry("date", Formats::date),
            Map.entry("duration", text -> Durations.parse(text) != null),
            Map.entry("ipv4", text -> Addresses.isLenient(text) && text.contains(".")),
            Map.entry("ipv6", Addresses::isV6),
            Map.entry("cidr", Addresses::isLenientCidr),
            Map.entry("mac", MAC.asMatchPredicate()),
            Map.entry("uri", GoUrl::isValid),
            Map.entry("email", EMAIL.asMatchPredicate()),
            Map.entry("hostname", Formats::hostname),
            Map.entry("uuid", text -> uuid(text, '\0')),
            Map.entry("uuid3", text -> uuid(text, '3')),
            Map.entry("uuid4", text -> uuid(text, '4')),
            Map.entry("uuid5", text -> uuid(text, '5')),
            Map.entry("byte", text -> !text.isEmpty() && Scalars.base64Fault(text) < 0),
            Map.entry("hexcolor", HEX_COLOR.asMatchPredicate()),
            Map.entry("rgbcolor", RGB_COLOR.asMatchPredicate()),
            Map.entry("bsonobjectid", OBJECT_ID.asMatchPredicate()),
            Map.entry("ssn", SSN.asMatchPredicate()),
            Map.entry("isbn10", Formats::isbn10),
            Map.entry("isbn13", Formats::isbn13),
            Map.entry("isbn", text -> isbn10(text) || isbn13(text)),
            Map.entry("creditcard", Formats::card));

    private Formats() {}

    /** Whether Kubernetes knows a format; it ignores all others. */
    static boolean isKnown(String format) {
        return !format.isEmpty() && (format.equals("password") || CHECKS.containsKey(format.replace("-", "")));
    }

    /** Whether a string matches a format. Unknown formats match everything. */
    public static boolean matches(String format, String text) {
        Predicate<String> check = CHECKS.get(format.replace("-", ""));
        return check == null || check.test(text);
    }

    private static boolean dateTime(String text) {
        return text.length() > DATE_LENGTH && date(text.substring(0, DATE_LENGTH))
                && Character.toLowerCase(text.charAt(DATE_LENGTH)) == 't'
                && TIME.matcher(text.substring(DATE_LENGTH + 1)).matches();
    }

    private static boolean date(String text) {
        try {
            LocalDate.parse(text, DATE);
            return text.length() == DATE_LENGTH;
        } catch (DateTimeException e) {
            return false;
        }
    }

    private static boolean hostname(String text) {
        return bytes(text) <= 255 && HOST.matcher(text).matches()
                && Arrays.stream(text.split("\\.", -1)).allMatch(label -> bytes(label) <= 63);
    }

    private static int bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }

    private static boolean uuid(String text, char version) {
        Matcher matcher = UUID_SHAPE.matcher(text);
        if (!matcher.matches()) {
            return false;
        }
        boolean rightVersion = version == '\0' || matcher.group(1).charAt(0) == version;
        boolean anyVariant = version == '\0' || version == '3';
        return rightVersion && (anyVariant || "89abAB".indexOf(matcher.group(2).charAt(0)) >= 0);
    }

    private static boolean isbn10(String text) {
        String digits = text.replaceAll("[\\s-]", "");
        return digits.matches("\\d{9}[\\dX]") && IntStream.range(0, 10)
                .map(i -> (10 - i) * (digits.charAt(i) == 'X' ? 10 : digits.charAt(i) - '0')).sum() % 11 == 0;
    }

    private static boolean isbn13(String text) {
        String digits = text.replaceAll("[\\s-]", "");
        return digits.matches("\\d{13}")
                && IntStream.range(0, 13).map(i -> (digits.charAt(i) - '0') * (i % 2 == 0 ? 1 : 3)).sum() % 10 == 0;
    }

    private static boolean card(String text) {
        String digits = text.replaceAll("\\D", "");
        return CARD.matcher(digits).matches() && IntStream.range(0, digits.length())
                .map(i -> (digits.charAt(digits.length() - 1 - i) - '0') * (i % 2 + 1))
                .map(weighted -> weighted > 9 ? weighted - 9 : weighted).sum() % 10 == 0;
    }
}
