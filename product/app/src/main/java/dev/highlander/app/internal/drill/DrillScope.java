package dev.highlander.app.internal.drill;

import java.util.List;

/**
 * What a drill is to show, and what it cannot.
 *
 * @param standby whether one waits; otherwise a controller has to replace the pod
 * @param needsOtherNode whether a successor on the holder's node fails the drill
 * @param claims those whose volumes have to follow the pod
 * @param limits in which the loss of the node would differ from the drill
 */
public record DrillScope(boolean standby, boolean needsOtherNode, List<String> claims, List<String> limits) {
    /** A standby runs already, and has its volumes. */
    public static final DrillScope STANDBY = new DrillScope(true, false, List.of(), List.of());
}
