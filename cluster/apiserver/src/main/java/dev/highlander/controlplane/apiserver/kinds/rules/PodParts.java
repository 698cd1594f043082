package dev.highlander.controlplane.apiserver.kinds.rules;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.schema.FieldPath;
import dev.highlander.controlplane.apiserver.schema.Problems;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The parts of a running pod that may change by a subresource alone: containers to look into it, and what containers may use. */
public final class PodParts {
    /** The subresource for containers that are added to look into a running pod. */
    public static final String EPHEMERAL = "ephemeralcontainers";
    /** The subresource for what containers ask for and may use. */
    public static final String RESIZE = "resize";

    private static final FieldPath SPEC = FieldPath.of("spec");
    private static final List<String> RESIZABLE = List.of("cpu", "memory");

    private PodParts() {}

    /**
     * What is to become of a pod: everything as it is, but for the part that the subresource is for.
     *
     * @param old the pod; not changed
     * @param wanted the pod as the client wants it; not changed
     */
    public static ObjectNode take(String subresource, ObjectNode old, ObjectNode wanted) {
        ObjectNode changed = old.deepCopy();
        ObjectNode spec = Tree.make(changed, "spec");
        ObjectNode wish = Tree.view(wanted, "spec");
        if (subresource.equals(EPHEMERAL)) {
            ArrayNode containers = Tree.list(wish, "ephemeralContainers");
            if (containers.isEmpty()) {
                spec.remove("ephemeralContainers");
            } else {
                spec.set("ephemeralContainers", containers.deepCopy());
            }
            return changed;
        }
        for (String list : List.of("containers", "initContainers")) {
            for (JsonNode container : Tree.list(spec, list)) {
                JsonNode like = named(Tree.list(wish, list), Tree.text(container, "name"));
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

    /** Reports what such a change may not do. */
    static void validate(String subresource, ObjectNode updated, ObjectNode old, Problems problems) {
        if (subresource.equals(EPHEMERAL)) {
            kept(Tree.list(Tree.view(updated, "spec"), "ephemeralContainers"),
                    Tree.list(Tree.view(old, "spec"), "ephemeralContainers"), problems);
        } else {
            resized(updated, old, problems);
        }
    }

    /** A container that looks into a pod stays as it is, and in the pod, even when it has ended. */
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

    /** What of a container's resources may not change. */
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
