package dev.highlander.app.guard.drill;

import java.util.List;

/**
 * The scope and the limits of a drill.
 *
 * @param standby whether a standby waits; otherwise a controller has to replace the pod
 * @param needsOtherNode whether a successor on the holder's node fails the drill
 * @param claims the claims whose volumes have to follow the pod
 * @param limits the ways in which a real node loss would differ from the drill
 */
public record DrillScope(boolean standby, boolean needsOtherNode, List<String> claims, List<String> limits) {
    /** A standby runs already, and has its volumes. */
    public static final DrillScope STANDBY = new DrillScope(true, false, List.of(), List.of());
}
