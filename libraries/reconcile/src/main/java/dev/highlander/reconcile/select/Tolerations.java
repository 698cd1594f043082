package dev.highlander.reconcile.select;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.Toleration;
import java.util.Collection;

/** Which taints a pod bears. */
public final class Tolerations {
    private Tolerations() {}

    /** Whether one of the tolerations covers the taint. */
    public static boolean cover(Collection<Toleration> tolerations, Taint taint) {
        return tolerations.stream().anyMatch(toleration -> covers(toleration, taint));
    }

    /** Whether the toleration covers the taint; no effect stands for all, no key (with {@code Exists}) for every name. */
    public static boolean covers(Toleration toleration, Taint taint) {
        String effect = requireNonNullElse(toleration.getEffect(), "");
        String key = requireNonNullElse(toleration.getKey(), "");
        boolean value = "Exists".equals(toleration.getOperator())
                || requireNonNullElse(toleration.getValue(), "").equals(requireNonNullElse(taint.getValue(), ""));
        return (effect.isEmpty() || effect.equals(taint.getEffect())) && (key.isEmpty() || key.equals(taint.getKey()))
                && value;
    }
}
