package dev.highlander.console.internal;

import dev.highlander.console.access.Role;
import dev.highlander.console.model.WorkloadControl;
import dev.highlander.console.model.WorkloadStatusView;
import java.util.List;

/**
 * Who has sent a request.
 *
 * @param name a user's name, a certificate's name, or the kind of credential
 * @param jobs for the role {@code run}, its cron jobs; each is {@code NAMESPACE/NAME} or {@code NAMESPACE/*}
 */
public record Caller(String name, Role role, List<String> jobs) {
    /** The caller of a console that requires no authentication. */
    public static final Caller ANONYMOUS = new Caller("anonymous", Role.OPERATE, List.of());
    private static final int MAX_NAME_LENGTH = 64;

    public Caller {
        name = printable(name);
        jobs = List.copyOf(jobs);
    }

    /** Whether a workload is one of its {@link #jobs}. */
    boolean lists(WorkloadControl.Name workload) {
        return workload.kind() == WorkloadStatusView.Kind.CRON_JOB
                && (jobs.contains(workload.namespace() + "/" + workload.name())
                        || jobs.contains(workload.namespace() + "/*"));
    }

    /** What the role {@code run} allows this caller, for an error message. */
    public String describeJobs() {
        return "user " + name + " may only start these cron jobs, and read their runs and output: "
                + String.join(", ", jobs);
    }

    /**
     * The author of its orders, such as {@code ci} or {@code proxy (unverified: ops)}.
     *
     * @param label the user that the client claims to act for; empty if there is none
     */
    public String author(String label) {
        String claimed = printable(label.strip());
        return claimed.isEmpty() || claimed.equals(name) ? name : name + " (unverified: " + claimed + ")";
    }

    /** One line of limited length, without characters that control a terminal or the direction of text. */
    private static String printable(String text) {
        String line = text.replaceAll("[\\p{C}\\p{Zl}\\p{Zp}]", "?");
        return line.codePointCount(0, line.length()) <= MAX_NAME_LENGTH
                ? line
                : line.substring(0, line.offsetByCodePoints(0, MAX_NAME_LENGTH)) + "...";
    }
}
