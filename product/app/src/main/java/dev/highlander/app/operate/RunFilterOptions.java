package dev.highlander.app.operate;

import dev.highlander.app.cli.UserError;
import dev.highlander.cron.internal.TimeZones;
import dev.highlander.resources.schema.Spans;
import dev.highlander.workloads.base.objects.Timestamps;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Which runs are listed. */
final class RunFilterOptions {
    private static final Pattern DAYS = Pattern.compile("([0-9]{1,5})d");

    @Option(names = "--since", paramLabel = "TIME", description = "Only runs that were active since then: 12h or 7d ago, or a local or RFC 3339 time. Default without NAME and --until: 24h.")
    @Nullable
    String since;

    @Option(names = "--until", paramLabel = "TIME", description = "Only runs that had started by then.")
    @Nullable
    String until;

    @Option(names = "--result", paramLabel = "RESULT", split = ",", description = "Only these results: succeeded, failed, timedout, interrupted, stopped, running, waiting. failed includes timedout and interrupted.")
    List<String> results = new ArrayList<>();

    @Option(names = "--limit", paramLabel = "N", description = "Only the newest N runs, up to 10000. Default: 1000.")
    @Nullable
    Integer limit;

    boolean hasTime() {
        return since != null || until != null;
    }

    /** The parameters of {@code /api/runs}; empty if no option is given. */
    Map<String, String> query(Instant now) {
        Map<String, String> query = new LinkedHashMap<>();
        if (since != null) {
            query.put("since", time("--since", since, now).toString());
        }
        if (until != null) {
            query.put("until", time("--until", until, now).toString());
        }
        if (since != null && until != null && time("--since", since, now).isAfter(time("--until", until, now))) {
            throw new UserError("--since " + since + " is after --until " + until + "; swap them");
        }
        if (!results.isEmpty()) {
            query.put("result", String.join(",", results));
        }
        if (limit != null) {
            query.put("limit", limit.toString());
        }
        return query;
    }

    static Instant time(String option, String text, Instant now) {
        Matcher days = DAYS.matcher(text);
        if (days.matches()) {
            return now.minus(Duration.ofDays(Long.parseLong(days.group(1))));
        }
        Optional<Duration> ago = Spans.parse(text);
        if (ago.isPresent()) {
            return now.minus(ago.get());
        }
        Optional<Instant> exact = Timestamps.parse(text);
        if (exact.isPresent()) {
            return exact.get();
        }
        try {
            String local = text.contains(":") ? text.replace(' ', 'T') : text + "T00:00";
            return TimeZones.instant(LocalDateTime.parse(local), ZoneId.systemDefault());
        } catch (DateTimeParseException _) {
            throw new UserError(option + " is `" + text
                    + "`; expected a duration such as 12h or 7d, or a time such as \"2027-03-01 22:00\" or 2027-03-01T22:00:00Z");
        }
    }
}
