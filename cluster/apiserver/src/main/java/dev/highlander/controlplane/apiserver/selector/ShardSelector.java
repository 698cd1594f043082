package dev.highlander.controlplane.apiserver.selector;

import dev.highlander.controlplane.apiserver.status.ApiStatus;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Selects objects by the hash of their uid or namespace, so that many clients can share a collection:
 * {@code shardRange(object.metadata.uid, '0x0000000000000000', '0x8000000000000000') || shardRange(…)}.
 *
 * <p>The grammar, the hash (64-bit FNV-1a) and the reasons for a refusal are those of Kubernetes 1.36, KEP-5866.
 *
 * @param text the selector as the client wrote it; empty selects everything
 * @param field what is hashed
 * @param ranges an object is selected if its hash lies in one of them
 */
public record ShardSelector(String text, Field field, List<HashRange> ranges) {
    /** Selects everything. */
    public static final ShardSelector EVERYTHING = new ShardSelector("", Field.UID, List.of());

    private static final Pattern CALL = Pattern.compile("\\G\\s*([A-Za-z_][\\w.]*)\\s*\\(([^()]*)\\)\\s*");
    private static final Pattern NO_DIGIT = Pattern.compile("[^0-9a-f]");
    private static final String WHOLE = "0x10000000000000000";
    private static final int DIGITS = 16;

    /** The fields that can be hashed. */
    public enum Field {
        /** The object's uid. */
        UID("object.metadata.uid"),
        /** The object's namespace, which is empty for cluster-scoped objects. */
        NAMESPACE("object.metadata.namespace");

        private final String path;

        Field(String path) {
            this.path = path;
        }
    }

    /**
     * A range of hashes. Both ends are inclusive, so that the highest hash fits into a long.
     *
     * @param first the first hash, unsigned
     * @param last the last hash, unsigned, at least {@code first}
     */
    public record HashRange(long first, long last) {
        boolean contains(long hash) {
            return Long.compareUnsigned(first, hash) <= 0 && Long.compareUnsigned(hash, last) <= 0;
        }
    }

    /** Copies the ranges. */
    public ShardSelector {
        ranges = List.copyOf(ranges);
    }

    /**
     * Parses a selector.
     *
     * @param text the {@code shardSelector} parameter; empty if absent
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 400 if it is malformed
     */
    public static ShardSelector parse(String text) {
        if (text.isEmpty()) {
            return EVERYTHING;
        }
        if (text.isBlank()) {
            throw refused(text, "empty shard selector is not allowed; omit the parameter for unfiltered lists");
        }
        List<HashRange> ranges = new ArrayList<>();
        Field field = null;
        Matcher call = CALL.matcher(text);
        int end = 0;
        boolean another = true;
        while (another && call.find()) {
            if (!call.group(1).equals("shardRange")) {
                throw refused(text, "unsupported function \"" + call.group(1)
                        + "\"; only shardRange() and || are allowed");
            }
            String[] arguments = call.group(2).isBlank() ? new String[0] : call.group(2).split(",", -1);
            if (arguments.length != 3) {
                throw refused(text, "shardRange() requires exactly 3 arguments, got " + arguments.length);
            }
            Field hashed = field(text, arguments[0].strip());
            if (field != null && field != hashed) {
                throw refused(text, "all shard ranges must use the same field, got \"" + field.path + "\" and \""
                        + hashed.path + "\"");
            }
            field = hashed;
            ranges.add(range(text, arguments[1].strip(), arguments[2].strip()));
            end = call.end();
            another = text.startsWith("||", end);
            if (another) {
                end += 2;
                call.region(end, text.length());
            }
        }
        if (field == null || another || end != text.length()) {
            throw refused(text, "expected shardRange(object.metadata.uid, '0x…', '0x…'), or several joined by ||, at \""
                    + text.substring(end).strip() + "\"");
        }
        return new ShardSelector(text, field, ranges);
    }

    private static Field field(String text, String path) {
        for (Field field : Field.values()) {
            if (field.path.equals(path)) {
                return field;
            }
        }
        throw refused(text, "unsupported field path \"" + path
                + "\"; supported: object.metadata.uid, object.metadata.namespace");
    }

    private static HashRange range(String text, String start, String end) {
        String from = bound(text, "hexStart", start);
        String to = bound(text, "hexEnd", end);
        boolean toTheTop = to.equals(WHOLE);
        long first = from.equals(WHOLE) ? 0 : Long.parseUnsignedLong(from.substring(2), 16);
        long after = toTheTop ? 0 : Long.parseUnsignedLong(to.substring(2), 16);
        if (from.equals(WHOLE) || (!toTheTop && Long.compareUnsigned(first, after) >= 0)) {
            throw refused(text, "shard range start " + from + " must be less than end " + to);
        }
        return new HashRange(first, after - 1);
    }

    private static String bound(String text, String name, String literal) {
        boolean quoted = literal.length() >= 2
                && (literal.charAt(0) == '\'' || literal.charAt(0) == '"')
                && literal.charAt(literal.length() - 1) == literal.charAt(0);
        if (!quoted) {
            throw refused(text, name + " must be a string literal (e.g. '0xff'), got " + literal);
        }
        String value = literal.substring(1, literal.length() - 1);
        if (!value.startsWith("0x")) {
            throw refused(text, name + " must have '0x' prefix, got \"" + value + "\"");
        }
        String digits = value.substring(2);
        if (digits.isEmpty()) {
            throw refused(text, name + ": hex value is required after '0x'");
        }
        if (digits.length() > DIGITS + 1) {
            throw refused(text, name + ": hex value too long (" + digits.length() + " chars, max 17): \"" + digits
                    + "\"");
        }
        Matcher stray = NO_DIGIT.matcher(digits);
        if (stray.find()) {
            throw refused(text, name + ": invalid hex character \"" + stray.group() + "\" in \"" + value + "\"");
        }
        if (digits.length() > DIGITS && !value.equals(WHOLE)) {
            throw refused(text, name + ": 17-digit hex value must be '" + WHOLE + "' (2^64), got \"" + value + "\"");
        }
        if (digits.length() < DIGITS) {
            throw refused(text, name + " must be a 0x-prefixed 16-digit hex value, got \"" + value
                    + "\" (did you mean \"0x" + "0".repeat(DIGITS - digits.length()) + digits + "\"?)");
        }
        return value;
    }

    private static RuntimeException refused(String text, String reason) {
        return ApiStatus.badRequest("unable to parse shardSelector \"" + text + "\": " + reason);
    }

    /** Whether this selects everything. */
    public boolean isEverything() {
        return ranges.isEmpty();
    }

    /** Whether an object with this uid and namespace is selected. */
    public boolean matches(String uid, String namespace) {
        if (isEverything()) {
            return true;
        }
        long hash = hash(field == Field.UID ? uid : namespace);
        for (HashRange range : ranges) {
            if (range.contains(hash)) {
                return true;
            }
        }
        return false;
    }

    /** The 64-bit FNV-1a hash of a text in UTF-8: Fowler, Noll and Vo, IETF draft-eastlake-fnv. */
    static long hash(String text) {
        long hash = 0xcbf29ce484222325L;
        for (byte b : text.getBytes(StandardCharsets.UTF_8)) {
            hash = (hash ^ (b & 0xff)) * 0x100000001b3L;
        }
        return hash;
    }
}
