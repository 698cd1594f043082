package dev.highlander.controlplane.scheduler.model;

import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * How a pod's claims that wait for it get their volumes once it has its node.
 *
 * @param bindings the volumes that are there already, by claim ({@code namespace/name})
 * @param provisions the claims for which volumes are to be made
 */
public record VolumePlan(Map<String, String> bindings, List<String> provisions) {
    /** Nothing to do: the pod has no claims, or all are bound. */
    public static final VolumePlan NONE = new VolumePlan(Map.of(), List.of());

    /** Keeps the parts from changing. */
    public VolumePlan {
        bindings = Map.copyOf(bindings);
        provisions = List.copyOf(provisions);
    }

    /** Whether there is nothing to do. */
    public boolean isEmpty() {
        return bindings.isEmpty() && provisions.isEmpty();
    }

    /** All claims that wait, sorted. */
    public List<String> claims() {
        TreeSet<String> all = new TreeSet<>(provisions);
        all.addAll(bindings.keySet());
        return List.copyOf(all);
    }
}
