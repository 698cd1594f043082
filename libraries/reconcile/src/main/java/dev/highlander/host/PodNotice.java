package dev.highlander.host;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodConditionBuilder;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.util.ArrayList;
import java.util.List;

/**
 * Custom pod conditions. A node of the embedded cluster uses them to report facts for which the standard pod status has
 * no field.
 */
public enum PodNotice {
    /** A run's command has exited, and the run waits for the processes that it has started. */
    PROCESSES_REMAIN("ProcessesRemain"),
    /** The command of a host process runs. The message is its PID. */
    COMMAND_PID("CommandPid"),
    /** A host program has limits of memory or CPU that its node cannot enforce. */
    LIMITS_IGNORED("LimitsIgnored"),
    /** A container runs without the volume of a claim at its mount path. */
    CLAIM_NOT_MOUNTED("ClaimNotMounted"),
    /** The node may have started the pod; see {@link StartClaim}. */
    START_CLAIMED("StartClaimed"),
    /** The node confirms, in the last status of a run's deleted pod, that it has started no app container. */
    NEVER_STARTED("NeverStarted"),
    /** A start has failed on a fork or a write of the machine, and the node retries it. */
    START_FAILING("StartFailing"),
    /** The node has just started, and holds the pod back until it is known to match its workload. */
    START_HELD("StartHeld"),
    /** How many of a host process's restarts in place have followed an orderly shutdown of its node. */
    SHUTDOWN_RESTARTS("ShutdownRestarts");

    private final String reason;
    private final String type;

    PodNotice(String reason) {
        this.reason = reason;
        this.type = "highlander.plexobject.io/" + reason;
    }

    /** The condition's message; empty if the pod does not have the condition. */
    public String messageOf(Pod pod) {
        if (pod.getStatus() != null && pod.getStatus().getConditions() != null) {
            for (PodCondition condition : pod.getStatus().getConditions()) {
                if (type.equals(condition.getType())) {
                    return requireNonNullElse(condition.getMessage(), "");
                }
            }
        }
        return "";
    }

    /** The condition's message as a count; zero if the pod has none. */
    public int countOf(Pod pod) {
        String message = messageOf(pod);
        return message.matches("[0-9]{1,9}") ? Integer.parseInt(message) : 0;
    }

    /** Sets the condition, or removes it if the message is empty. */
    public void set(PodStatus status, String message) {
        List<PodCondition> conditions = new ArrayList<>(
                requireNonNullElse(status.getConditions(), List.<PodCondition>of()));
        conditions.removeIf(condition -> type.equals(condition.getType()));
        if (!message.isEmpty()) {
            conditions.add(new PodConditionBuilder().withType(type).withStatus("True").withReason(reason)
                    .withMessage(message).build());
        }
        status.setConditions(conditions);
    }
}
