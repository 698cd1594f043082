package dev.highlander.controlplane.apiserver.admission;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.identity.User;
import dev.highlander.controlplane.apiserver.kinds.Kind;
import dev.highlander.controlplane.apiserver.kinds.Registry;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The request that admission plugins examine.
 *
 * @param operation the operation
 * @param kind the kind of object
 * @param namespace the namespace; empty for cluster-scoped objects
 * @param name the name; empty if it has yet to be generated
 * @param subresource the subresource, or empty
 * @param object the new object, which plugins mutate in place; null for a deletion
 * @param old the stored object; null for a creation
 * @param user the requesting user
 * @param dryRun whether this is a dry run
 * @param fieldManager the request's field manager, or empty; meaningless for a deletion
 * @param registry the request's snapshot of the served kinds
 * @param options builds the options object, for example {@code CreateOptions}
 * @param warnings collects warnings for the client
 * @param namedInUrl whether the URL names the object; a creation then comes from an update or an apply
 */
public record AdmissionRequest(Operation operation, Kind kind, String namespace, String name, String subresource,
        @Nullable ObjectNode object, @Nullable ObjectNode old, User user, boolean dryRun, String fieldManager,
        Registry.Snapshot registry, Supplier<ObjectNode> options, List<String> warnings, boolean namedInUrl) {
    /** Describes any request but an update or apply that creates its object. */
    public AdmissionRequest(Operation operation, Kind kind, String namespace, String name, String subresource,
            @Nullable ObjectNode object, @Nullable ObjectNode old, User user, boolean dryRun, String fieldManager,
            Registry.Snapshot registry, Supplier<ObjectNode> options, List<String> warnings) {
        this(operation, kind, namespace, name, subresource, object, old, user, dryRun, fieldManager, registry, options,
                warnings, operation != Operation.CREATE || !subresource.isEmpty());
    }

    /** The operation under admission. */
    public enum Operation {
        CREATE,
        UPDATE,
        DELETE,
        /** A connection such as exec or attach. The request's object holds the connection's options. */
        CONNECT
    }

    /** Whether the request is a review, such as a SubjectAccessReview or TokenReview. */
    public boolean isReview() {
        return kind.group().equals("authorization.k8s.io") || kind.group().equals("authentication.k8s.io");
    }

    /** Whether the request is for the given resource, and not for a subresource. */
    public boolean isAbout(String group, String plural) {
        return subresource.isEmpty() && kind.plural().equals(plural) && kind.group().equals(group);
    }
}
