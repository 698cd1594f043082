package dev.highlander.controlplane.controllers.node;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.reconcile.select.Tolerations;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.Toleration;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Computes how long a pod tolerates its node's NoExecute taints. */
final class TolerationTime {
    private TolerationTime() {}

    /**
     * Returns how long the pod may stay once the taints are present.
     *
     * @param taints the node's taints; only {@code NoExecute} counts
     * @return zero if one is not tolerated; else the shortest tolerationSeconds; empty if unlimited
     */
    static Optional<Duration> stay(Pod pod, List<Taint> taints) {
        List<Toleration> tolerations = requireNonNullElse(pod.getSpec().getTolerations(), List.<Toleration>of());
        Optional<Duration> shortest = Optional.empty();
        for (Taint taint : taints) {
            if (!"NoExecute".equals(taint.getEffect())) {
                continue;
            }
            List<Toleration> tolerating = tolerations.stream()
                    .filter(toleration -> Tolerations.covers(toleration, taint))
                    .toList();
            if (tolerating.isEmpty()) {
                return Optional.of(Duration.ZERO);
            }
            for (Toleration toleration : tolerating) {
                if (toleration.getTolerationSeconds() != null) {
                    Duration seconds = Duration.ofSeconds(Math.max(0, toleration.getTolerationSeconds()));
                    shortest = shortest.filter(known -> known.compareTo(seconds) <= 0).or(() -> Optional.of(seconds));
                }
            }
        }
        return shortest;
    }
}
