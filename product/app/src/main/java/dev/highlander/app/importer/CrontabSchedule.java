package dev.highlander.app.importer;

import dev.highlander.cron.CronSchedule;
import dev.highlander.cron.internal.CrontabSyntax;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A crontab's schedule in Kubernetes' terms.
 *
 * <p>Cron needs both day fields to match if either <em>begins</em> with a star, and Kubernetes only if either <em>is</em> one. Where that
 * differs, the schedule keeps the days of the month, and the script checks the weekday.
 *
 * @param weekdays the digits of the days that the script must check for, with 0 for Sunday
 */
record CrontabSchedule(String text, Optional<String> weekdays) {
    private static final int MONTH_DAY = 2;
    private static final int WEEKDAY = 4;

    static CrontabSchedule of(List<String> written) throws NotImportable {
        List<String> fields = new ArrayList<>(written);
        fields.replaceAll(field -> field.equals("*/1") ? "*" : field.toLowerCase(Locale.ROOT));
        String text = String.join(" ", fields);
        if (!CrontabSyntax.isValid(text)) {
            throw new NotImportable(CrontabSyntax.explain(text));
        }
        List<String> days = fields.size() == 1 ? List.of() : List.of(fields.get(MONTH_DAY), fields.get(WEEKDAY));
        if (days.contains("*") || days.stream().noneMatch(field -> field.startsWith("*"))) {
            return new CrontabSchedule(text, Optional.empty());
        }
        fields.set(WEEKDAY, "*");
        return new CrontabSchedule(String.join(" ", fields), Optional.of(digits(days.getLast())));
    }

    /** The script's entry that ends a run on another weekday. It goes by the scheduled time, as a run may start late; a manual run has none. */
    Optional<String> weekdayCheck(String zone) {
        return weekdays.map(days -> "if [ -n \"$HIGHLANDER_SCHEDULED_TIME\" ]; then hl_day=$(TZ=" + zone
                + " /bin/date -d \"$HIGHLANDER_SCHEDULED_TIME\" +%w); case $hl_day in [!" + days
                + "]) echo 'not due on this weekday'; exit 0 ;; esac; fi");
    }

    private static String digits(String field) {
        CronSchedule daily = CronSchedule.parse(CrontabSyntax.forKubernetes("0 0 * * " + field));
        return Stream.iterate(Instant.EPOCH, time -> daily.next(time, ZoneOffset.UTC).orElseThrow()).skip(1).limit(7)
                .map(time -> Integer.toString(time.atZone(ZoneOffset.UTC).getDayOfWeek().getValue() % 7)).distinct()
                .sorted().collect(Collectors.joining());
    }
}
