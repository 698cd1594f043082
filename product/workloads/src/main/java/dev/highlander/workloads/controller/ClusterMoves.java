package dev.highlander.workloads.controller;

import dev.highlander.workloads.base.api.Authority;
import dev.highlander.workloads.base.objects.Marks;
import io.fabric8.kubernetes.api.model.PodList;
import java.util.Map;
import java.util.function.Consumer;

/** A controller's part in moving its tenant's workloads from one cluster to another. Thread-safe. */
public final class ClusterMoves {
    private final ControllerContext context;
    private final Consumer<Authority> evacuation;

    ClusterMoves(ControllerContext context, Consumer<Authority> evacuation) {
        this.context = context;
        this.evacuation = evacuation;
    }

    /** Which processes have completed and how far cron jobs have come, as short opaque texts by workload, for {@link #importRunRecords} in another cluster. */
    public Map<String, String> runRecords() {
        return context.records.export();
    }

    /** Takes the {@link #runRecords} of another cluster, before {@link WorkloadController#lead}. For each workload the newer record counts. */
    public void importRunRecords(Map<String, String> exported) {
        context.records.importFrom(exported);
    }

    /**
     * Leads only to stop every workload of the tenant in this cluster, because they are to run in another. The next {@link WorkloadController#lead} starts
     * them again. Claims of persistent sets stay.
     *
     * @throws IllegalStateException if it leads already
     */
    public void evacuate(Authority authority) {
        evacuation.accept(authority);
    }

    /** Whether the cache shows an object of the tenant's workloads, or has not synced. */
    public boolean occupied() {
        return !context.informers.synced() || context.cache.present().findAny().isPresent();
    }

    /** Whether the API server confirms that the tenant has no pod in this cluster. */
    public boolean vacant() {
        if (occupied()) {
            return false;
        }
        PodList pods = context.client.pods()
                .inAnyNamespace()
                .withLabel(Marks.MANAGED_BY, Marks.MANAGER)
                .withLabel(Marks.TENANT, context.settings.identity().tenant())
                .list();
        return pods.getItems().isEmpty();
    }
}
