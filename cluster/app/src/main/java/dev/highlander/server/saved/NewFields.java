package dev.highlander.server.saved;

import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.document.Value;
import dev.highlander.resources.internal.config.WorkloadFile;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** What a server of 0.10.0 cannot read in the saved workloads. It would stop leading. */
final class NewFields {
    /** The N of the version 0.N that has added them. */
    static final int MINOR_VERSION = 11;

    private static final Map<WorkloadKind, List<String>> BY_KIND = Map.of(
            WorkloadKind.SERVICE, List.of("nodeLossPolicy"),
            WorkloadKind.PROCESS, List.of("maxUnavailable", "restartDelay", "stdin", "stopAsGroup"));

    private NewFields() {}

    static Set<String> in(List<WorkloadFile> files) {
        Set<String> found = new TreeSet<>();
        for (WorkloadFile file : files) {
            for (WorkloadFile.Entry entry : file.entries()) {
                for (String name : BY_KIND.getOrDefault(entry.workload().key().kind(), List.of())) {
                    if (entry.fields() instanceof Value.Mapping fields && fields.members().containsKey(name)) {
                        found.add(name);
                    }
                }
            }
        }
        return found;
    }
}
