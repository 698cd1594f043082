package dev.highlander.controlplane.apiserver.expressions;

import dev.cel.common.types.OpaqueType;
import dev.cel.common.types.SimpleType;
import dev.highlander.controlplane.apiserver.expressions.FunctionTable.Parameter;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Kubernetes' CEL library for semantic versions (semver.org, 2.0.0). */
final class SemverFunctions {
    private static final Parameter TEXT = new Parameter(SimpleType.STRING, String.class);
    private static final Parameter NORMALIZE = new Parameter(SimpleType.BOOL, Boolean.class);
    private static final Parameter VERSION = new Parameter(OpaqueType.create("kubernetes.Semver"), Semver.class);
    private static final String IDENTIFIERS = "[-0-9A-Za-z]++(?:\\.[-0-9A-Za-z]++)*+";
    private static final Pattern SYNTAX = Pattern
            .compile("(\\d++\\.\\d++\\.\\d++)(?:-(" + IDENTIFIERS + "))?(?:\\+" + IDENTIFIERS + ")?");
    private static final Pattern NUMBER = Pattern.compile("\\d++");

    /** Build metadata is left out, because no comparison uses it. */
    private record Semver(List<String> numbers, List<String> preRelease) {}

    private SemverFunctions() {}

    static void addTo(FunctionTable table) {
        table.global("semver", VERSION.type(), SemverFunctions::parse, TEXT);
        table.global("semver", VERSION.type(), SemverFunctions::parse, TEXT, NORMALIZE);
        table.global("isSemver", SimpleType.BOOL, SemverFunctions::isSemver, TEXT);
        table.global("isSemver", SimpleType.BOOL, SemverFunctions::isSemver, TEXT, NORMALIZE);
        table.member("major", SimpleType.INT, arguments -> number(arguments, 0), VERSION);
        table.member("minor", SimpleType.INT, arguments -> number(arguments, 1), VERSION);
        table.member("patch", SimpleType.INT, arguments -> number(arguments, 2), VERSION);
        table.member("isLessThan", SimpleType.BOOL, arguments -> compare(arguments) < 0, VERSION, VERSION);
        table.member("isGreaterThan", SimpleType.BOOL, arguments -> compare(arguments) > 0, VERSION, VERSION);
        table.member("compareTo", SimpleType.INT, arguments -> (long) Integer.signum(compare(arguments)), VERSION,
                VERSION);
    }

    private static boolean isSemver(Object[] arguments) {
        try {
            parse(arguments);
            return true;
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    private static Semver parse(Object[] arguments) {
        String text = (String) arguments[0];
        Matcher parts = SYNTAX.matcher(arguments.length > 1 && (Boolean) arguments[1] ? normalize(text) : text);
        if (!parts.matches()) {
            throw new IllegalArgumentException("\"" + text + "\" is not a semantic version such as 1.2.3");
        }
        return new Semver(identifiers(parts.group(1)),
                parts.group(2) == null ? List.of() : identifiers(parts.group(2)));
    }

    /** Removes a leading "v" and leading zeros, and adds a missing minor or patch number: v01.2 becomes 1.2.0. */
    private static String normalize(String text) {
        String[] given = text.replaceFirst("^v", "").split("\\.", 3);
        String[] parts = {"0", "0", "0"};
        for (int i = 0; i < given.length; i++) {
            parts[i] = given[i].replaceFirst("^0+(?=\\d)", "");
        }
        return String.join(".", parts);
    }

    private static List<String> identifiers(String text) {
        List<String> identifiers = List.of(text.split("\\.", -1));
        for (String identifier : identifiers) {
            if (NUMBER.matcher(identifier).matches()
                    && !Long.toUnsignedString(Long.parseUnsignedLong(identifier)).equals(identifier)) {
                throw new IllegalArgumentException("version number \"" + identifier + "\" must not have leading zeros");
            }
        }
        return identifiers;
    }

    private static long number(Object[] arguments, int index) {
        return Long.parseUnsignedLong(((Semver) arguments[0]).numbers.get(index));
    }

    private static int compare(Object[] arguments) {
        Semver one = (Semver) arguments[0];
        Semver other = (Semver) arguments[1];
        if (!one.numbers.equals(other.numbers)) {
            return compareLists(one.numbers, other.numbers);
        }
        if (one.preRelease.isEmpty() || other.preRelease.isEmpty()) {
            return Boolean.compare(one.preRelease.isEmpty(), other.preRelease.isEmpty());
        }
        return compareLists(one.preRelease, other.preRelease);
    }

    private static int compareLists(List<String> one, List<String> other) {
        return Arrays.compare(one.toArray(String[]::new), other.toArray(String[]::new),
                SemverFunctions::compareIdentifiers);
    }

    /** Numbers come before words. */
    private static int compareIdentifiers(String one, String other) {
        boolean numeric = NUMBER.matcher(one).matches();
        if (numeric != NUMBER.matcher(other).matches()) {
            return numeric ? -1 : 1;
        }
        return numeric && one.length() != other.length() ? one.length() - other.length() : one.compareTo(other);
    }
}
