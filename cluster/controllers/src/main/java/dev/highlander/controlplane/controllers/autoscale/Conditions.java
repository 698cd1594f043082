package dev.highlander.controlplane.controllers.autoscale;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscaler;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscalerCondition;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscalerConditionBuilder;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;

/** Builds a HorizontalPodAutoscaler's conditions, keeping lastTransitionTime while a status is unchanged. */
final class Conditions {
    static final String ABLE = "AbleToScale";
    static final String ACTIVE = "ScalingActive";
    static final String LIMITED = "ScalingLimited";

    private final List<HorizontalPodAutoscalerCondition> all;
    private final String now;

    Conditions(HorizontalPodAutoscaler autoscaler, Instant now) {
        this.all = new ArrayList<>(autoscaler.getStatus() == null
                ? List.of()
                : requireNonNullElse(autoscaler.getStatus().getConditions(),
                        List.<HorizontalPodAutoscalerCondition>of()));
        this.now = now.truncatedTo(ChronoUnit.SECONDS).toString();
    }

    void set(String type, boolean value, String reason, String message) {
        String status = value ? "True" : "False";
        String since = now;
        int place = all.size();
        for (int i = 0; i < all.size(); i++) {
            if (all.get(i).getType().equals(type)) {
                place = i;
                since = all.get(i).getStatus().equals(status) ? all.get(i).getLastTransitionTime() : now;
            }
        }
        HorizontalPodAutoscalerCondition condition = new HorizontalPodAutoscalerConditionBuilder().withType(type)
                .withStatus(status).withReason(reason).withMessage(message).withLastTransitionTime(since).build();
        if (place == all.size()) {
            all.add(condition);
        } else {
            all.set(place, condition);
        }
    }

    List<HorizontalPodAutoscalerCondition> all() {
        return List.copyOf(all);
    }
}
