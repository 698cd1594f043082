package dev.highlander.bench.failover;

import static java.time.temporal.ChronoUnit.MINUTES;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Checks that a cron job scheduled every minute keeps the guarantee of {@code catchUpPolicy: All}: every scheduled time
 * runs, oldest first, and an interrupted run is retried. Each time must therefore complete, and must not start again
 * afterwards.
 *
 * <p>The exception is a run that completes on a node that cannot report it. To the controller it looks interrupted, so
 * it is retried.
 *
 * @param notes the lines that the runs wrote, in order
 * @param unreported the nodes and periods in which a completion may not have been reported
 */
record CronChecker(List<Note> notes, List<Unreported> unreported) {
    /** How long a run takes. */
    static final Duration RUN = Duration.ofSeconds(20);
    /** A cron job is unhealthy while a scheduled time of this age has not started. */
    private static final Duration LATE = Duration.ofSeconds(30);
    /** How long a node may take to report a completion. */
    private static final Duration REPORTING = Duration.ofSeconds(2);

    /** A line written by {@code cron.sh}. */
    record Note(boolean completed, Instant scheduled, String node, Duration at) {
        static Note parse(String line) {
            if (!line.matches("(started|completed) \\S+Z \\S+ \\d+")) {
                throw new IllegalArgumentException("a cron run's note is damaged, or has no scheduled time: " + line);
            }
            String[] words = line.split(" ", -1);
            return new Note(words[0].equals("completed"), Instant.parse(words[1]), words[2], History.ticks(words[3]));
        }
    }

    /** A fault that kept a node from reporting, or that ended the run's pod. */
    record Unreported(String node, Duration from, Duration until) {
        boolean covers(Note note) {
            return node.equals(note.node) && note.at.compareTo(from.minus(REPORTING)) >= 0
                    && note.at.compareTo(until) <= 0;
        }
    }

    /** The scheduled times after one instant, and up to another, that have not completed. */
    List<Instant> incomplete(Instant after, Instant until) {
        return times(after, until)
                .filter(time -> notes.stream().noneMatch(note -> note.completed && note.scheduled.equals(time)))
                .toList();
    }

    /** Whether a scheduled time after an instant is so late that the status should say {@code MissedSchedule}. */
    boolean isLate(Instant after, Instant now) {
        return times(after, now.minus(LATE))
                .anyMatch(time -> notes.stream().noneMatch(note -> note.scheduled.equals(time)));
    }

    Verdict verdict(Instant after, Instant until) {
        List<String> violations = new ArrayList<>();
        incomplete(after, until).forEach(time -> violations.add(time + " is lost: no run of it completed"));
        Map<Instant, Note> previous = new HashMap<>();
        Instant newest = Instant.MIN;
        int interrupted = 0;
        int repeated = 0;
        for (Note note : notes) {
            Note before = previous.put(note.scheduled, note);
            if (note.completed) {
                if (before != null && before.completed) {
                    violations.add(note.scheduled + " is doubled: two runs of it completed together");
                }
                continue;
            }
            if (note.scheduled.isBefore(newest)) {
                violations.add(note.scheduled + " is out of order: it started after " + newest);
            } else {
                newest = note.scheduled;
            }
            if (before == null) {
                continue;
            }
            if (!before.completed) {
                interrupted++;
            } else if (unreported.stream().anyMatch(fault -> fault.covers(before))) {
                repeated++;
            } else {
                violations.add(note.scheduled + " is doubled: it started again after it completed on " + before.node);
            }
        }
        return new Verdict("cron",
                "%s scheduled times; retried: %s interrupted, %s completed on a node that could not report it"
                        .formatted(times(after, until).count(), interrupted, repeated),
                violations);
    }

    private static Stream<Instant> times(Instant after, Instant until) {
        return Stream.iterate(after.truncatedTo(MINUTES).plus(1, MINUTES), time -> !time.isAfter(until),
                time -> time.plus(1, MINUTES));
    }
}
