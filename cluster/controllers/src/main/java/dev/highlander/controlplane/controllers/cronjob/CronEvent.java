package dev.highlander.controlplane.controllers.cronjob;

import dev.highlander.reconcile.Events;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * An event to record on a CronJob. Equal events of consecutive reconciliations are recorded once.
 *
 * @param detail appended to the reason's message
 * @param time the scheduled time concerned, if any, which distinguishes otherwise equal events
 */
record CronEvent(Reason reason, String detail, @Nullable Instant time) {
    private static final DateTimeFormatter TIME = DateTimeFormatter
            .ofPattern("EEE, dd MMM yyyy HH:mm:ss xx", Locale.ENGLISH).withZone(ZoneOffset.UTC);

    /** Kubernetes' event reasons and messages. */
    enum Reason {
        SAW_COMPLETED_JOB("SawCompletedJob", Events.Type.NORMAL, "Saw completed job: "),
        MISSING_JOB("MissingJob", Events.Type.NORMAL, "Active job went missing: "),
        UNEXPECTED_JOB("UnexpectedJob", Events.Type.WARNING,
                "Saw a job that the controller did not create or forgot: "),
        JOB_ALREADY_ACTIVE("JobAlreadyActive", Events.Type.NORMAL,
                "Not starting job because prior execution is running and concurrency policy is Forbid"),
        MISS_SCHEDULE("MissSchedule", Events.Type.WARNING, "Missed scheduled time to start a job: "),
        TOO_MANY_MISSED_TIMES("TooManyMissedTimes", Events.Type.WARNING,
                "too many missed start times. Set or decrease .spec.startingDeadlineSeconds or check clock skew"),
        UNKNOWN_TIME_ZONE("UnknownTimeZone", Events.Type.WARNING, "invalid timeZone: "),
        UNPARSEABLE_SCHEDULE("UnparseableSchedule", Events.Type.WARNING, "unparseable schedule: ");

        private final String word;
        private final Events.Type type;
        private final String sentence;

        Reason(String word, Events.Type type, String sentence) {
            this.word = word;
            this.type = type;
            this.sentence = sentence;
        }

        String word() {
            return word;
        }

        Events.Type type() {
            return type;
        }
    }

    static CronEvent of(Reason reason, String detail, @Nullable Instant time) {
        return new CronEvent(reason, detail, time);
    }

    /** A time as events show it. */
    static String time(Instant instant) {
        return TIME.format(instant);
    }

    String message() {
        return reason.sentence + detail;
    }
}
