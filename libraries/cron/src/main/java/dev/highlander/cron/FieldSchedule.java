package dev.highlander.cron;

import com.cronutils.model.definition.CronDefinition;
import com.cronutils.model.definition.CronDefinitionBuilder;
import com.cronutils.model.time.ExecutionTime;
import com.cronutils.parser.CronParser;
import dev.highlander.cron.internal.TimeZones;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A five-field cron schedule, which is due whenever the local time matches its fields.
 *
 * <p>As in Kubernetes, a time that daylight saving skips is not due that day, and a time that it repeats is due twice.
 * The cron library treats these cases differently, so this class queries it separately for each period with a constant
 * UTC offset.
 */
final class FieldSchedule implements CronSchedule {
    private static final Duration HORIZON = Duration.ofDays(3653);
    private static final CronDefinition FIELDS = CronDefinitionBuilder.defineCron()
            .withMinutes().withValidRange(0, 59).withStrictRange().and()
            .withHours().withValidRange(0, 23).withStrictRange().and()
            .withDayOfMonth().withValidRange(1, 31).withStrictRange().and()
            .withMonth().withValidRange(1, 12).withStrictRange().and()
            .withDayOfWeek().withValidRange(0, 6).withMondayDoWValue(1).withStrictRange().and()
            .instance();
    /** The lowest and the highest value of each field. */
    private static final int[][] RANGES = {{0, 59}, {0, 23}, {1, 31}, {1, 12}, {0, 6}};

    private static final int MAX_CACHED = 16;

    private final ExecutionTime local;
    /** The library's search is slow, and a scheduler asks about the same few minutes again and again. */
    private final Map<LocalDateTime, Optional<ZonedDateTime>> nextByMinute = new ConcurrentHashMap<>();

    private FieldSchedule(ExecutionTime local) {
        this.local = local;
    }

    static FieldSchedule parse(String text) {
        String[] fields = text.isBlank() ? new String[0] : text.strip().split("\\s+");
        if (fields.length != RANGES.length) {
            throw new IllegalArgumentException(
                    "expected exactly 5 fields, found " + fields.length + ": [" + String.join(" ", fields) + "]");
        }
        for (int i = 0; i < fields.length; i++) {
            // The library would convert to upper case by the default locale, and not recognize "fri" in Turkish.
            fields[i] = plain(fields[i], RANGES[i]).toUpperCase(Locale.ROOT);
        }
        try {
            return new FieldSchedule(
                    ExecutionTime.forCron(new CronParser(FIELDS).parse(String.join(" ", fields)).validate()));
        } catch (RuntimeException e) {
            // The parser has not only an exception for what it cannot read.
            throw new IllegalArgumentException(e instanceof IllegalArgumentException && e.getMessage() != null
                    ? e.getMessage()
                    : "must be five fields: minute, hour, day of month, month, day of week", e);
        }
    }

    /**
     * Rewrites syntax that Kubernetes accepts but the cron library does not: {@code ?} in place of {@code *}, and steps
     * so large that only the first value matches.
     */
    private static String plain(String field, int[] range) {
        List<String> parts = new ArrayList<>();
        for (String part : field.split(",", -1)) {
            String known = part.startsWith("?") ? "*" + part.substring(1) : part;
            int slash = known.indexOf('/');
            String step = known.substring(slash + 1);
            if (slash > 0 && step.matches("[0-9]{1,9}") && Integer.parseInt(step) > range[1]) {
                String first = known.substring(0, slash).split("-", 2)[0];
                known = first.equals("*") ? String.valueOf(range[0]) : first;
            }
            parts.add(known);
        }
        return String.join(",", parts);
    }

    @Override
    public Optional<Instant> next(Instant after, ZoneId zone) {
        ZoneRules rules = TimeZones.rules(zone);
        ZoneOffset offset = rules.getOffset(after);
        LocalDateTime from = LocalDateTime.ofInstant(after, offset);
        Instant stretch = after;
        while (stretch.isBefore(after.plus(HORIZON))) {
            Optional<ZonedDateTime> match = nextMatch(from);
            if (match.isEmpty()) {
                return Optional.empty();
            }
            Instant due = match.get().toLocalDateTime().toInstant(offset);
            ZoneOffsetTransition end = rules.nextTransition(stretch);
            if (end == null || due.isBefore(end.getInstant())) {
                return Optional.of(due);
            }
            stretch = end.getInstant();
            offset = end.getOffsetAfter();
            // Strictly before the first minute of the new stretch, which may be due.
            from = end.getDateTimeAfter().minusMinutes(1);
        }
        return Optional.empty();
    }

    private Optional<ZonedDateTime> nextMatch(LocalDateTime after) {
        if (nextByMinute.size() > MAX_CACHED) {
            nextByMinute.clear();
        }
        return nextByMinute.computeIfAbsent(after.truncatedTo(ChronoUnit.MINUTES),
                minute -> local.nextExecution(minute.atZone(ZoneOffset.UTC)));
    }

    @Override
    public Optional<Instant> last(Instant after, Instant upTo, ZoneId zone) {
        ZoneRules rules = TimeZones.rules(zone);
        ZoneOffset offset = rules.getOffset(upTo);
        LocalDateTime before = LocalDateTime.ofInstant(upTo, offset).truncatedTo(ChronoUnit.MINUTES).plusMinutes(1);
        Instant stretch = upTo.plusNanos(1);
        while (stretch.isAfter(after)) {
            Optional<ZonedDateTime> match = local.lastExecution(before.atZone(ZoneOffset.UTC));
            if (match.isEmpty()) {
                return Optional.empty();
            }
            Instant due = match.get().toLocalDateTime().toInstant(offset);
            ZoneOffsetTransition begin = rules.previousTransition(stretch);
            if (begin == null || !due.isBefore(begin.getInstant())) {
                return due.isAfter(after) ? Optional.of(due) : Optional.empty();
            }
            stretch = begin.getInstant();
            offset = begin.getOffsetBefore();
            before = begin.getDateTimeBefore();
        }
        return Optional.empty();
    }
}
