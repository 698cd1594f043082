package dev.highlander.console.internal;

import dev.highlander.console.model.WorkloadControl.Name;
import dev.highlander.console.model.WorkloadStatusView;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What a name in an order stands for: one workload, or all copies of a process.
 *
 * @param copies in the order of their numbers; empty for a workload
 */
record Target(Name name, List<Name> copies) {
    /**
     * In all namespaces. It is its label that makes a workload a copy, because any may be called {@code worker-2}. Each is
     * looked up by name, since the list of all workloads can lag behind a reload.
     */
    static List<Target> allCalled(String name, WorkloadSource source) {
        Map<Name, List<Name>> copies = new LinkedHashMap<>();
        boolean more = true;
        for (int number = 1; more; number++) {
            more = false;
            for (WorkloadStatusView workload : source.workloads(name + "-" + number)) {
                if (name.equals(workload.details().get("copyOf"))) {
                    copies.computeIfAbsent(new Name(workload.kind(), workload.namespace(), name),
                            _ -> new ArrayList<>()).add(workload.fullName());
                    more = true;
                }
            }
        }
        // The process that the copies have replaced may still be stopping.
        source.workloads(name).forEach(workload -> copies.putIfAbsent(workload.fullName(), List.of()));
        return copies.entrySet().stream().map(found -> new Target(found.getKey(), found.getValue())).toList();
    }

    /** Each as NAMESPACE/NAME. */
    List<String> copyNames() {
        return copies.stream().map(copy -> copy.namespace() + "/" + copy.name()).toList();
    }
}
