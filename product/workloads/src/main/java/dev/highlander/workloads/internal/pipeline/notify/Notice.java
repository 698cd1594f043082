package dev.highlander.workloads.internal.pipeline.notify;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HexFormat;
import java.util.UUID;

/**
 * One thing that has happened to a workload, or to the leader itself.
 *
 * @param workload {@code KIND/NAMESPACE/NAME}, as in the console's paths; empty in a test and for a {@link ServerProblem}
 * @param id the same for every leader that derives it from the same run, missed time or failover
 */
record Notice(String id, NoticeType type, String workload, long time, String cause, String output) {
    private static final int MAX_CAUSE = 400;
    private static final int MAX_OUTPUT = 1000;

    static Notice of(NoticeType type, String workload, long time, String cause, String output) {
        return new Notice(digest(type + workload + time + cause), type, workload, time,
                PlainText.head(PlainText.clean(cause).replace('\n', ' '), MAX_CAUSE),
                PlainText.tail(PlainText.clean(output), MAX_OUTPUT));
    }

    static String digest(String text) {
        return HexFormat.of().toHexDigits(UUID.nameUUIDFromBytes(text.getBytes(UTF_8)).getLeastSignificantBits());
    }

    Notice withoutOutput() {
        return new Notice(id, type, workload, time, cause, "");
    }

    /** Such as {@code cronjob default/backup: failed}. */
    String title() {
        return workload.isEmpty() ? type.label : workload.replaceFirst("/", " ") + ": " + type.label;
    }
}
