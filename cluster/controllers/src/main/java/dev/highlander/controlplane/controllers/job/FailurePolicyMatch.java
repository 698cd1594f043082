package dev.highlander.controlplane.controllers.job;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.batch.v1.PodFailurePolicy;
import io.fabric8.kubernetes.api.model.batch.v1.PodFailurePolicyOnExitCodesRequirement;
import io.fabric8.kubernetes.api.model.batch.v1.PodFailurePolicyOnPodConditionsPattern;
import io.fabric8.kubernetes.api.model.batch.v1.PodFailurePolicyRule;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of matching a pod against a Job's {@code podFailurePolicy}. The first matching rule applies.
 *
 * @param why the condition message if the Job fails
 */
record FailurePolicyMatch(Action action, String why) {
    private static final FailurePolicyMatch COUNTS = new FailurePolicyMatch(Action.COUNT, "");

    enum Action {
        /** The failure counts towards the backoff limits. */
        COUNT,
        /** The failure is ignored. */
        IGNORE,
        /** The pod's index fails without retries. */
        FAIL_INDEX,
        /** The job fails. */
        FAIL_JOB
    }

    /** Evaluates the policy as if the pod had failed. */
    static FailurePolicyMatch of(@Nullable PodFailurePolicy policy, Pod pod) {
        List<PodFailurePolicyRule> rules = policy == null
                ? List.of()
                : requireNonNullElse(policy.getRules(), List.<PodFailurePolicyRule>of());
        for (int i = 0; i < rules.size(); i++) {
            String found = found(rules.get(i), pod);
            Action action = found == null ? null : action(rules.get(i).getAction());
            if (action != null) {
                return new FailurePolicyMatch(action,
                        found + " matching " + rules.get(i).getAction() + " rule at index " + i);
            }
        }
        return COUNTS;
    }

    /** Whether the failure counts towards the limits. */
    boolean counts() {
        return action != Action.IGNORE;
    }

    /** An action that this version does not know matches nothing. */
    private static @Nullable Action action(String name) {
        return switch (name) {
            case "Count" -> Action.COUNT;
            case "Ignore" -> Action.IGNORE;
            case "FailIndex" -> Action.FAIL_INDEX;
            case "FailJob" -> Action.FAIL_JOB;
            default -> null;
        };
    }

    /** Returns the start of the message for a matching rule, or null if it does not match. */
    private static @Nullable String found(PodFailurePolicyRule rule, Pod pod) {
        PodStatus status = requireNonNullElse(pod.getStatus(), new PodStatus());
        String name = pod.getMetadata().getNamespace() + "/" + pod.getMetadata().getName();
        if (rule.getOnExitCodes() != null) {
            List<ContainerStatus> containers = new ArrayList<>(
                    requireNonNullElse(status.getContainerStatuses(), List.<ContainerStatus>of()));
            containers.addAll(requireNonNullElse(status.getInitContainerStatuses(), List.<ContainerStatus>of()));
            for (ContainerStatus container : containers) {
                int code = exitCode(container);
                if (matches(rule.getOnExitCodes(), container.getName(), code)) {
                    return "Container " + container.getName() + " for pod " + name + " failed with exit code " + code;
                }
            }
            return null;
        }
        for (PodCondition condition : requireNonNullElse(status.getConditions(), List.<PodCondition>of())) {
            for (PodFailurePolicyOnPodConditionsPattern pattern : requireNonNullElse(rule.getOnPodConditions(),
                    List.<PodFailurePolicyOnPodConditionsPattern>of())) {
                if (condition.getType().equals(pattern.getType())
                        && requireNonNullElse(pattern.getStatus(), "True").equals(condition.getStatus())) {
                    return "Pod " + name + " has condition " + condition.getType();
                }
            }
        }
        return null;
    }

    /** Returns the exit code, or 0 if the container has not terminated. */
    private static int exitCode(ContainerStatus container) {
        ContainerStateTerminated ended = container.getState() == null ? null : container.getState().getTerminated();
        return ended == null ? 0 : requireNonNullElse(ended.getExitCode(), 0);
    }

    private static boolean matches(PodFailurePolicyOnExitCodesRequirement codes, String container, int code) {
        if (code == 0 || !requireNonNullElse(codes.getContainerName(), container).equals(container)) {
            return false;
        }
        boolean listed = requireNonNullElse(codes.getValues(), List.<Integer>of()).contains(code);
        return "In".equals(codes.getOperator()) ? listed : "NotIn".equals(codes.getOperator()) && !listed;
    }
}
