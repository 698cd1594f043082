package dev.highlander.app.internal.saved;

import dev.highlander.cron.internal.CrontabSyntax;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.document.Value;
import dev.highlander.resources.internal.config.WorkloadFile;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** What a server before 0.10.0 cannot read in the saved workloads. It would stop leading. */
final class NewFields {
    private static final List<String> FIELDS = List.of("copies", "lifecycle", "livenessProbe", "readinessProbe",
            "startupProbe");

    private NewFields() {}

    static Set<String> in(List<WorkloadFile> files) {
        Set<String> found = new TreeSet<>();
        for (WorkloadFile file : files) {
            for (WorkloadFile.Entry entry : file.entries()) {
                // A field without a value counts too, because its name is unknown there.
                if (entry.fields() instanceof Value.Mapping fields) {
                    FIELDS.stream().filter(fields.members()::containsKey).forEach(found::add);
                }
                if (entry.fields().member("schedule")
                        .filter(schedule -> schedule.describe().equals(CrontabSyntax.MANUAL)).isPresent()) {
                    found.add(CrontabSyntax.MANUAL);
                }
            }
        }
        return found;
    }

    /** The same for a server of 0.10.0. */
    static Set<String> since11(List<WorkloadFile> files) {
        Set<String> found = new TreeSet<>();
        for (WorkloadFile file : files) {
            for (WorkloadFile.Entry entry : file.entries()) {
                if (entry.workload().key().kind() == WorkloadKind.SERVICE
                        && entry.fields() instanceof Value.Mapping fields
                        && fields.members().containsKey("nodeLossPolicy")) {
                    found.add("nodeLossPolicy");
                }
            }
        }
        return found;
    }
}
