package dev.highlander.controlplane.apiserver.kinds.rules;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.schema.FieldPath;
import dev.highlander.controlplane.apiserver.schema.Problems;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Merges and validates updates through the pod subresources {@code ephemeralcontainers} and {@code resize}. */
public final class PodParts {
    /** The subresource that adds ephemeral containers to a running pod. */
    public static final String EPHEMERAL = "ephemeralcontainers";
    /** The subresource that changes containers' requests and limits in place. */
    public static final String RESIZE = "resize";

    private static final FieldPath SPEC = FieldPath.of("spec");
    private static final List<String> RESIZABLE = List.of("cpu", "memory");

    private PodParts() {}

    /**
     * Returns a copy of the stored pod with only the subresource's fields taken from the request.
     *
     * @param old the stored pod; not modified
     * @param wanted the pod in the request; not modified
     */
    public static ObjectNode take(String subresource, ObjectNode old, ObjectNode wanted) {
        ObjectNode changed = old.deepCopy();
        ObjectNode spec = Tree.make(changed, "spec");
        ObjectNode desired = Tree.view(wanted, "spec");
        if (subresource.equals(EPHEMERAL)) {
            ArrayNode containers = Tree.list(desired, "ephemeralContainers");
            if (containers.isEmpty()) {
                spec.remove("ephemeralContainers");
            } else {
                spec.set("ephemeralContainers", containers.deepCopy());
            }
            return changed;
        }
        for (String list : List.of("containers", "initContainers")) {
            for (JsonNode container : Tree.list(spec, list)) {
                JsonNode like = named(Tree.list(desired, list), Tree.text(container, "name"));
                if (like != null && container instanceof ObjectNode here) {
                    for (String field : List.of("resources", "resizePolicy")) {
                        JsonNode value = Tree.value(like, field);
                        if (value == null) {
                            here.remove(field);
                        } else {
                            here.set(field, value.deepCopy());
                        }
                    }
                }
            }
        }
        return changed;
    }

    /** Validates an update through one of these subresources. */
    static void validate(String subresource, ObjectNode updated, ObjectNode old, Problems problems) {
        if (subresource.equals(EPHEMERAL)) {
            kept(Tree.list(Tree.view(updated, "spec"), "ephemeralContainers"),
                    Tree.list(Tree.view(old, "spec"), "ephemeralContainers"), problems);
        } else {
            resized(updated, old, problems);
        }
    }

    /** Existing ephemeral containers cannot be changed or removed, even after they exit. */
    private static void kept(ArrayNode now, ArrayNode before, Problems problems) {
        FieldPath path = SPEC.field("ephemeralContainers");
        for (JsonNode container : before) {
            String name = Tree.text(container, "name");
            JsonNode same = named(now, name);
            if (same == null) {
                problems.forbidden(path, "existing ephemeral containers \"" + name + "\" may not be removed\n");
            } else if (!same.equals(container)) {
                problems.forbidden(path, "existing ephemeral containers \"" + name + "\" may not be changed\n");
            }
        }
    }

    private static void resized(ObjectNode updated, ObjectNode old, Problems problems) {
        if (!nodeCanResize(old)) {
            problems.forbidden(SPEC, "Pod running on node without support for resize");
        }
        String before = QualityOfService.of(Tree.view(old, "spec"));
        if (!before.equals(QualityOfService.of(Tree.view(updated, "spec")))) {
            problems.invalid(SPEC, JsonNodeFactory.instance.textNode(before),
                    "Pod QOS Class may not change as a result of resizing");
        }
        for (String list : List.of("containers", "initContainers")) {
            ArrayNode now = Tree.list(Tree.view(updated, "spec"), list);
            ArrayNode then = Tree.list(Tree.view(old, "spec"), list);
            for (int i = 0; i < now.size(); i++) {
                ObjectNode is = Tree.view(now.get(i), "resources");
                ObjectNode was = Tree.view(then.get(i), "resources");
                if (!others(is).equals(others(was))) {
                    problems.forbidden(SPEC.field(list).index(i).field("resources"),
                            "only cpu and memory resources are mutable");
                }
            }
        }
    }

    /** A node that resizes in place reports the resources of its running containers. */
    private static boolean nodeCanResize(ObjectNode pod) {
        for (JsonNode status : pod.at("/status/containerStatuses")) {
            if (status.path("state").hasNonNull("running")) {
                return status.hasNonNull("resources");
            }
        }
        return true;
    }

    /** Returns the immutable part of a container's resources: everything except CPU and memory. */
    private static ObjectNode others(ObjectNode resources) {
        ObjectNode others = JsonNodeFactory.instance.objectNode();
        for (String kind : List.of("requests", "limits")) {
            others.set(kind, Tree.view(resources, kind).deepCopy().remove(RESIZABLE));
        }
        return others.set("claims", Tree.list(resources, "claims"));
    }

    private static @Nullable JsonNode named(ArrayNode containers, String name) {
        for (JsonNode container : containers) {
            if (Tree.text(container, "name").equals(name)) {
                return container;
            }
        }
        return null;
    }
}
