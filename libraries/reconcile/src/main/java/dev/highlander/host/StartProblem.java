package dev.highlander.host;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeCondition;

/** The condition of a Node that is alive, but cannot start programs. A healthy Node does not have it. */
public final class StartProblem {
    public static final String CONDITION = "highlander.plexobject.io/CannotStart";

    private StartProblem() {}

    /** The cause; empty if there is none. */
    public static String of(Node node) {
        if (node.getStatus() != null) {
            for (NodeCondition condition : node.getStatus().getConditions()) {
                if (CONDITION.equals(condition.getType())) {
                    return requireNonNullElse(condition.getMessage(), "");
                }
            }
        }
        return "";
    }
}
