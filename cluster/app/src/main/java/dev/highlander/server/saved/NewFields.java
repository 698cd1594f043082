package dev.highlander.server.saved;

import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.document.Value;
import dev.highlander.resources.internal.config.WorkloadFile;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** What a server of 0.10.0 cannot read in the saved workloads. It would stop leading. */
final class NewFields {
    /** The N of the version 0.N that has added them. */
    static final int MINOR_VERSION = 11;

    private NewFields() {}

    static Set<String> in(List<WorkloadFile> files) {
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
