package dev.highlander.controlplane.scheduler.model;

import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * How a pod's unbound claims get volumes on the selected node.
 *
 * @param bindings the existing volume for each claim ({@code namespace/name})
 * @param provisions the claims that need dynamic provisioning
 */
public record VolumePlan(Map<String, String> bindings, List<String> provisions) {
    /** Nothing to do: the pod has no claims, or all are bound. */
    public static final VolumePlan NONE = new VolumePlan(Map.of(), List.of());

    public VolumePlan {
        bindings = Map.copyOf(bindings);
        provisions = List.copyOf(provisions);
    }

    /** Whether there is nothing to do. */
    public boolean isEmpty() {
        return bindings.isEmpty() && provisions.isEmpty();
    }

    /** Returns all claims in the plan, sorted. */
    public List<String> claims() {
        TreeSet<String> all = new TreeSet<>(provisions);
        all.addAll(bindings.keySet());
        return List.copyOf(all);
    }
}
