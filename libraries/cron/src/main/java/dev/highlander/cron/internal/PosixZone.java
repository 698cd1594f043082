package dev.highlander.cron.internal;

import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.TemporalAdjusters;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the yearly rule at the end of a time zone file, such as {@code CET-1CEST,M3.5.0,M10.5.0/3}; see tzset(3). It
 * does no I/O.
 */
final class PosixZone {
    private static final int FIRST_YEAR = 1970;
    private static final int LAST_YEAR = 2200;
    private static final int HOUR = 3600;
    private static final String NAME = "(?:<[^>]+>|[A-Za-z]+)";
    private static final Pattern RULE = Pattern
            .compile(NAME + "(?<standard>[-+0-9:]+)" + NAME + "(?<daylight>[-+0-9:]*),(?<start>[^,]+),(?<end>[^,]+)");

    private PosixZone() {}

    /** Each offset under the epoch second from which it applies; empty for a zone without daylight saving time. */
    static NavigableMap<Long, ZoneOffset> changes(String text) {
        NavigableMap<Long, ZoneOffset> changes = new TreeMap<>();
        if (!text.contains(",")) {
            return changes;
        }
        Matcher rule = RULE.matcher(text);
        if (!rule.matches()) {
            throw new IllegalArgumentException("unknown rule " + text);
        }
        // POSIX counts offsets westwards.
        ZoneOffset standard = ZoneOffset.ofTotalSeconds(-seconds(rule.group("standard")));
        ZoneOffset daylight = ZoneOffset.ofTotalSeconds(
                rule.group("daylight").isEmpty()
                        ? standard.getTotalSeconds() + HOUR
                        : -seconds(rule.group("daylight")));
        for (int year = FIRST_YEAR; year <= LAST_YEAR; year++) {
            changes.put(localTime(rule.group("start"), year).toEpochSecond(standard), daylight);
            changes.put(localTime(rule.group("end"), year).toEpochSecond(daylight), standard);
        }
        return changes;
    }

    /** {@code DATE[/TIME]}, whose time may be negative or exceed a day. */
    private static LocalDateTime localTime(String text, int year) {
        String[] parts = text.split("/", -1);
        return date(parts[0], year).atStartOfDay().plusSeconds(parts.length > 1 ? seconds(parts[1]) : 2 * HOUR);
    }

    private static LocalDate date(String text, int year) {
        if (text.startsWith("J")) {
            // The day of a year without February 29.
            return LocalDate.ofYearDay(FIRST_YEAR, Integer.parseInt(text.substring(1))).withYear(year);
        }
        if (!text.startsWith("M")) {
            return LocalDate.of(year, 1, 1).plusDays(Integer.parseInt(text));
        }
        // Month, week and weekday, where week 5 is the last.
        String[] parts = text.substring(1).split("\\.", -1);
        int week = Integer.parseInt(parts[1]);
        return LocalDate.of(year, Integer.parseInt(parts[0]), 1).with(
                TemporalAdjusters.dayOfWeekInMonth(week == 5 ? -1 : week,
                        DayOfWeek.SUNDAY.plus(Integer.parseInt(parts[2]))));
    }

    /** {@code [+|-]HOURS[:MINUTES[:SECONDS]]} */
    private static int seconds(String text) {
        int total = 0;
        int unit = HOUR;
        for (String part : text.split(":", -1)) {
            total += Math.abs(Integer.parseInt(part)) * unit;
            unit /= 60;
        }
        return text.startsWith("-") ? -total : total;
    }
}
