package dev.highlander.controlplane.apiserver.objects;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.kinds.Kind;
import org.jspecify.annotations.Nullable;

/**
 * The pods and Jobs of host programs get no {@code managedFields}. Nobody applies them, and those fields would be almost
 * half of the bytes that a run writes. As in Kubernetes, a server-side apply starts to track such an object.
 */
final class UntrackedObjects {
    /** The node label that every host program selects. */
    private static final String HOST_PROGRAMS = "highlander.plexobject.io/host-programs";

    private UntrackedObjects() {}

    /** Whether a write that is no apply leaves the object without managedFields. {@code old} is null for a creation. */
    static boolean include(Kind kind, ObjectNode object, @Nullable ObjectNode old) {
        if (hasManagers(object) || (old != null && hasManagers(old))) {
            return false;
        }
        return switch (kind.storage().collection()) {
            case "pods" -> isHostProgram(object);
            case "jobs.batch" -> isHostProgram(object.path("spec").path("template"));
            default -> false;
        };
    }

    private static boolean hasManagers(JsonNode object) {
        return !object.path("metadata").path("managedFields").isEmpty();
    }

    private static boolean isHostProgram(JsonNode pod) {
        return pod.path("spec").path("nodeSelector").has(HOST_PROGRAMS);
    }
}
