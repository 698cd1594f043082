package dev.highlander.cron.internal;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.cron.CronSchedule;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Converts cron expressions from crontab syntax to the syntax of Kubernetes, and explains why an expression is invalid.
 */
public final class CrontabSyntax {
    /** The schedule of a job that runs only on demand. */
    public static final String MANUAL = "@manual";

    /** Stands for {@link #MANUAL} in a CronJob: dates that do not exist, in a form that nobody writes by mistake. */
    private static final String NEVER = "0 0 31 2,4 *";
    private static final List<String> DAYS = List.of("SUN", "MON", "TUE", "WED", "THU", "FRI", "SAT");
    private static final List<Field> FIELDS = List.of(new Field("minute", 0, 59, List.of()),
            new Field("hour", 0, 23, List.of()),
            new Field("day of the month", 1, 31, List.of()), new Field("month", 1, 12, List.of("JAN", "DEC")),
            new Field("day of the week", 0, 7, List.of("SUN", "SAT")));
    private static final int WEEKDAY = 4;
    /** More than a year of a daily schedule, and more than a day of one that runs every five minutes. */
    private static final int SAMPLED_TIMES = 400;
    private static final Pattern ENDS_WITH_SEVEN = Pattern
            .compile("(?i)(?:(?:0?([0-7])|(" + String.join("|", DAYS) + "))-)?0?7(?:/([1-9]))?");

    /** {@code names} are those of the first and the last value, if the values have names. */
    private record Field(String name, int lowest, int highest, List<String> names) {}

    private CrontabSyntax() {}

    /** A CronJob's schedule as it is shown to users. */
    public static String forUsers(String schedule) {
        return NEVER.equals(schedule) ? MANUAL : schedule;
    }

    /** The schedule without {@code @manual} and with Sunday as 0. A schedule that Kubernetes accepts is returned unchanged. */
    public static String forKubernetes(String schedule) {
        if (schedule.equals(MANUAL)) {
            return NEVER;
        }
        List<String> fields = fields(schedule);
        if (fields.size() != FIELDS.size() || !fields.get(WEEKDAY).contains("7") || parses(schedule)) {
            return schedule;
        }
        return with(fields, WEEKDAY,
                parts(fields.get(WEEKDAY)).map(CrontabSyntax::withoutSeven).collect(Collectors.joining(",")));
    }

    /** Whether a workload may have this schedule. */
    public static boolean isValid(String schedule) {
        return parses(forKubernetes(schedule));
    }

    /** Why a schedule was rejected, and what to write instead. */
    public static String explain(String schedule) {
        List<String> fields = fields(schedule);
        String first = fields.getFirst();
        String rest = String.join(" ", fields.subList(1, fields.size()));
        if (first.matches("(CRON_)?TZ=.*")) {
            return "the time zone is a field of its own; write `schedule: \"" + rest + "\"` and `timeZone: "
                    + first.substring(first.indexOf('=') + 1) + "`";
        }
        String tidy = String.join(" ", fields).toLowerCase(Locale.ROOT);
        if (isValid(tidy) && !tidy.equals(schedule)) {
            return "expected no extra white space, and a macro in lower case; write `" + tidy + "`";
        }
        if (first.startsWith("@")) {
            return switch (first) {
                case "@reboot" -> "a schedule cannot follow reboots; declare a process with `startAtBoot: true`";
                case "@every" ->
                    "expected an interval in hours, minutes and seconds, such as `@every 1h30m`; a day is `24h`";
                default ->
                    "expected one of the macros " + String.join(", ", new TreeSet<>(CronSchedule.MACROS.keySet()))
                            + ", an interval such as `@every 1m`, or `@manual`";
            };
        }
        if (fields.size() != FIELDS.size()) {
            return explainCount(fields);
        }
        return IntStream.range(0, FIELDS.size()).boxed()
                .flatMap(i -> parts(fields.get(i)).filter(part -> !isValid(i, part)).map(part -> explainPart(i, part)))
                .findFirst().orElse("expected a schedule of at most 256 characters, such as `*/5 * * * *`");
    }

    /** Returns warnings about a schedule that is valid but probably not what its author intended. */
    public static List<String> warnings(String schedule) {
        List<String> fields = fields(schedule);
        List<String> warnings = new ArrayList<>();
        if (fields.size() != FIELDS.size()) {
            GoDuration.parse(fields.getLast()).filter(interval -> interval.toSeconds() < 1)
                    .ifPresent(interval -> warnings
                            .add("`" + schedule + "` runs once a second, which is the shortest interval"));
            return warnings;
        }
        if (CronSchedule.parse(forKubernetes(schedule)).next(Instant.EPOCH, ZoneOffset.UTC).isEmpty()) {
            warnings.add("`" + schedule + "` never runs, because month " + fields.get(3) + " has no day "
                    + fields.get(2) + "; choose a date that exists");
        }
        for (int i = 0; i < FIELDS.size(); i++) {
            Field field = FIELDS.get(i);
            int values = i == WEEKDAY ? DAYS.size() : field.highest - field.lowest + 1;
            parts(fields.get(i))
                    .filter(part -> part.matches(".*/[0-9]{1,9}")
                            && Integer.parseInt(part.substring(part.lastIndexOf('/') + 1)) > values)
                    .forEach(part -> warnings.add("the step of `" + part + "` is larger than the range of the "
                            + field.name
                            + ", so only its first value matches; write a long interval as `@every 90m` or `@every 36h`"));
        }
        return warnings;
    }

    /** The least time between two runs of a valid schedule, apart from daylight saving time; empty if it never runs. */
    public static Optional<Duration> shortestInterval(String schedule) {
        CronSchedule parsed = CronSchedule.parse(forKubernetes(schedule));
        List<Instant> times = Stream
                .iterate(parsed.next(Instant.EPOCH, ZoneOffset.UTC), Optional::isPresent,
                        last -> last.flatMap(time -> parsed.next(time, ZoneOffset.UTC)))
                .limit(SAMPLED_TIMES).map(Optional::orElseThrow).toList();
        return IntStream.range(1, times.size()).mapToObj(i -> Duration.between(times.get(i - 1), times.get(i)))
                .min(Comparator.naturalOrder());
    }

    private static String explainCount(List<String> fields) {
        String expected = "expected five fields (minute, hour, day of the month, month, day of the week), not "
                + fields.size();
        if (fields.size() > FIELDS.size()) {
            String withoutSeconds = String.join(" ", fields.subList(1, FIELDS.size() + 1));
            if (isValid(withoutSeconds)) {
                return expected + "; without the seconds it is `" + withoutSeconds
                        + "`, and a shorter interval is written as `@every 10s`";
            }
            String firstFive = String.join(" ", fields.subList(0, FIELDS.size()));
            if (isValid(firstFive)) {
                return expected + "; write `" + firstFive + "`, without a year, user or command";
            }
        }
        return expected + "; for example, `30 4 * * *` is every day at 04:30";
    }

    private static String explainPart(int index, String part) {
        Field field = FIELDS.get(index);
        String subject = "the " + field.name + " `" + part + "`";
        String[] ends = part.split("-", -1);
        if (ends.length == 2 && Stream.of(ends).allMatch(end -> end.matches("\\w+") && isValid(index, end))) {
            List<String> bounds = Character.isLetter(part.charAt(0))
                    ? field.names
                    : List.of(Integer.toString(field.lowest), Integer.toString(field.highest));
            return subject + " is a range that ends before it begins; write `" + range(ends[0], bounds.getLast()) + ","
                    + range(bounds.getFirst(), ends[1]) + "`";
        }
        if (part.matches("(?i)[0-9]*(L|W|LW)(-[0-9]+)?|.*#.*")) {
            return subject
                    + " uses `L`, `W` or `#`, which are not supported; schedule all days that may match, such as `28-31`, and check the date in the script";
        }
        if (part.matches("H([(/].*)?|.*~.*")) {
            return subject + " asks for a hashed or random value, which is not supported; write a number";
        }
        if (part.matches(".*/0*")) {
            return subject + " needs a step of at least 1, as in `*/2`";
        }
        return subject + " is invalid; expected " + field.lowest + " to " + field.highest
                + (field.names.isEmpty() ? "" : " or " + String.join(" to ", field.names))
                + ", `*`, or lists, ranges and steps such as `1,3`, `1-5` and `*/2`";
    }

    private static String range(String first, String last) {
        return first.equalsIgnoreCase(last) ? first : first + "-" + last;
    }

    private static String withoutSeven(String part) {
        Matcher range = ENDS_WITH_SEVEN.matcher(part);
        if (!range.matches()) {
            return part;
        }
        int first = range.group(2) != null
                ? DAYS.indexOf(range.group(2).toUpperCase(Locale.ROOT))
                : Integer.parseInt(requireNonNullElse(range.group(1), "7"));
        int step = Integer.parseInt(requireNonNullElse(range.group(3), "1"));
        return IntStream.iterate(first, day -> day <= DAYS.size(), day -> day + step).map(day -> day % DAYS.size())
                .distinct().sorted()
                .mapToObj(Integer::toString).collect(Collectors.joining(","));
    }

    private static boolean isValid(int index, String part) {
        return isValid(with(Collections.nCopies(FIELDS.size(), "*"), index, part));
    }

    private static boolean parses(String schedule) {
        try {
            CronSchedule.parse(schedule);
            return true;
        } catch (IllegalArgumentException invalid) {
            return false;
        }
    }

    private static List<String> fields(String schedule) {
        return List.of(schedule.strip().split("\\s+", -1));
    }

    private static Stream<String> parts(String field) {
        return Stream.of(field.split(",", -1));
    }

    private static String with(List<String> fields, int index, String value) {
        List<String> changed = new ArrayList<>(fields);
        changed.set(index, value);
        return String.join(" ", changed);
    }
}
