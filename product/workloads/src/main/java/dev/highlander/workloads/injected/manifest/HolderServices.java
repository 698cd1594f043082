package dev.highlander.workloads.injected.manifest;

import dev.highlander.guard.agent.PodLayout;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Makes the Services of a workload with standbys, which count as ready, select its holder. */
final class HolderServices {
    private HolderServices() {}

    /** The Services that select a workload's pods. */
    static List<ManifestObject> of(ManifestObject workload, List<ManifestObject> all) {
        return all.stream().filter(other -> other.is("Service") && other.text("/apiVersion").equals("v1")
                && selects(other, workload)).toList();
    }

    static void selectHolder(ManifestObject workload, List<ManifestObject> all, Consumer<String> warnings) {
        List<ManifestObject> services = of(workload, all);
        for (ManifestObject service : services) {
            all.stream().filter(other -> !other.tree().equals(workload.tree()) && other.isWorkload()
                    && !Standbys.isStandbyObject(other)
                    && !other.is(ManifestObject.CRON_JOB) && selects(service, other)).findFirst()
                    .ifPresent(other -> warnings.accept(service + " now selects only the holder of " + workload
                            + ", no longer the pods of " + other.name()));
            service.mapping("/spec/selector").put(PodLayout.ROLE_LABEL, PodLayout.HOLDER);
        }
        if (services.isEmpty()) {
            warnings.accept(workload + " has standbys, which count as ready: a Service for it must also select "
                    + PodLayout.ROLE_LABEL + "=" + PodLayout.HOLDER);
        }
    }

    /** Makes a workload's Services select all its pods again. */
    static void selectAll(ManifestObject workload, List<ManifestObject> all) {
        of(workload, all).forEach(service -> service.mapping("/spec/selector").remove(PodLayout.ROLE_LABEL));
    }

    private static boolean selects(ManifestObject service, ManifestObject workload) {
        Map<String, String> selector = service.texts("/spec/selector");
        selector.remove(PodLayout.ROLE_LABEL);
        return service.mayShareNamespace(workload) && !selector.isEmpty()
                && workload.podLabels().entrySet().containsAll(selector.entrySet());
    }
}
