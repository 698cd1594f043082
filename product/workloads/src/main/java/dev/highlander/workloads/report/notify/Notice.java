package dev.highlander.workloads.report.notify;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import java.util.HexFormat;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * One thing that has happened to a workload, or to the leader itself.
 *
 * @param workload {@code KIND/NAMESPACE/NAME}, as in the console's paths; empty in a test and for a {@link ServerProblem}
 * @param id the same for every leader that derives it from the same run, missed time or failover
 * @param server where the program ran; empty if that is unknown
 */
record Notice(String id, NoticeType type, String workload, long time, String cause, String output,
        @JsonSetter(nulls = Nulls.AS_EMPTY) String server) {
    private static final int MAX_CAUSE = 400;
    private static final int MAX_OUTPUT = 1000;
    private static final Pattern TIMESTAMP = Pattern.compile("^\\d{4}-\\d\\d-\\d\\dT[\\d:.]+(Z|[-+][\\d:]+) ",
            Pattern.MULTILINE);

    /** The lines of {@code log} begin with timestamps. */
    static Notice of(NoticeType type, String workload, long time, String cause, String log) {
        CauseParts parts = CauseParts.of(cause);
        String output = TIMESTAMP.matcher(log).replaceAll("");
        if (parts.output().isPresent()) {
            output = output.stripTrailing() + "\n" + parts.output().get();
        }
        return new Notice(digest(type + workload + time + cause), type, workload, time,
                PlainText.head(PlainText.clean(parts.summary()).replace('\n', ' '), MAX_CAUSE),
                PlainText.headAndTail(PlainText.clean(output), MAX_OUTPUT), "");
    }

    static String digest(String text) {
        return HexFormat.of().toHexDigits(UUID.nameUUIDFromBytes(text.getBytes(UTF_8)).getLeastSignificantBits());
    }

    /** Keeps the id, since another leader may not know the remark. */
    Notice withRemark(String remark) {
        return new Notice(id, type, workload, time, cause + "; " + remark, output, server);
    }

    Notice withoutOutput() {
        return new Notice(id, type, workload, time, cause, "", server);
    }

    Notice on(String node) {
        return new Notice(id, type, workload, time, cause, output, node);
    }

    /** The workload's bare name. */
    String name() {
        return workload.substring(workload.lastIndexOf('/') + 1);
    }

    /** Such as {@code cronjob default/backup: failed}. */
    String title() {
        return workload.isEmpty() ? type.label : workload.replaceFirst("/", " ") + ": " + type.label;
    }
}
