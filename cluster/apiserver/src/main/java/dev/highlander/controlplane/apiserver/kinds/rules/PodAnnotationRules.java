package dev.highlander.controlplane.apiserver.kinds.rules;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.schema.FieldPath;
import dev.highlander.controlplane.apiserver.schema.Problems;

/** Validates well-known pod annotations: mirror pod, deletion cost, seccomp and AppArmor. */
final class PodAnnotationRules {
    private static final String MIRROR = "kubernetes.io/config.mirror";
    private static final String DELETION_COST = "controller.kubernetes.io/pod-deletion-cost";
    private static final String APP_ARMOR = "container.apparmor.security.beta.kubernetes.io/";

    private static final String LOCALHOST = "localhost/";

    private PodAnnotationRules() {}

    static void check(JsonNode pod, FieldPath path, Problems problems) {
        ObjectNode spec = Tree.view(pod, "spec");
        annotations(pod).forEachEntry((key, node) -> {
            String value = node.asText();
            if (key.equals(MIRROR) && Tree.text(spec, "nodeName").isEmpty()) {
                problems.invalid(path.key(key), value, "must set spec.nodeName if mirror pod annotation is set");
            } else if (key.equals(DELETION_COST)
                    && !(value.matches("0|-\\d{1,10}|[1-9]\\d{0,9}")
                            && Long.parseLong(value) == (int) Long.parseLong(value))) {
                problems.invalid(path.key(key), value, "must be a 32bit integer");
            } else if (key.equals("seccomp.security.alpha.kubernetes.io/pod")
                    || key.startsWith("container.seccomp.security.alpha.kubernetes.io/")) {
                if (!value.matches("(runtime|docker)/default|unconfined|localhost/.*")) {
                    problems.invalid(path.field(key), value, "must be a valid seccomp profile");
                }
            } else if (key.startsWith(APP_ARMOR)) {
                String name = key.substring(APP_ARMOR.length());
                if (ContainerRules.all(spec).noneMatch(container -> Tree.text(container, "name").equals(name))) {
                    problems.invalid(path.key(key), name, "container not found");
                }
                if (!value.matches("|runtime/default|unconfined|localhost/.*")) {
                    problems.invalid(path.key(key), value, "invalid AppArmor profile name: " + node);
                }
            }
        });
    }

    /** Copies a new pod's AppArmor annotations to the fields of its containers. */
    static void mirrorAppArmor(ObjectNode pod) {
        ObjectNode spec = Tree.view(pod, "spec");
        if (spec.at("/os/name").asText().equals("windows")) {
            return;
        }
        JsonNode ofPod = spec.at("/securityContext/appArmorProfile");
        ContainerRules.all(spec).forEach(container -> {
            String key = APP_ARMOR + Tree.text(container, "name");
            JsonNode own = container.at("/securityContext/appArmorProfile");
            String field = annotation(own.isObject() ? own : ofPod);
            String given = Tree.text(annotations(pod), key);
            if (!own.isObject() && !given.equals(field)
                    && given.matches("runtime/default|unconfined|localhost/\\S+")) {
                ObjectNode profile = container.withObject("/securityContext/appArmorProfile");
                if (given.startsWith(LOCALHOST)) {
                    profile.put("type", "Localhost").put("localhostProfile", given.substring(LOCALHOST.length()));
                } else {
                    profile.put("type", given.equals("unconfined") ? "Unconfined" : "RuntimeDefault");
                }
            }
        });
    }

    /** Where a new pod names a profile both by field and by annotation, the two must agree. */
    static void checkProfiles(ObjectNode pod, FieldPath spec, Problems problems) {
        agree(pod, pod.path("spec"), "seccompProfile", "seccomp.security.alpha.kubernetes.io/pod", spec, problems);
        ContainerRules.each(pod.path("spec"), spec, (container, path) -> {
            String name = Tree.text(container, "name");
            agree(pod, container, "seccompProfile", "container.seccomp.security.alpha.kubernetes.io/" + name, path,
                    problems);
            agree(pod, container, "appArmorProfile", APP_ARMOR + name, path, problems);
        });
    }

    private static void agree(ObjectNode pod, JsonNode owner, String field, String key, FieldPath path,
            Problems problems) {
        String expected = annotation(owner.path("securityContext").path(field));
        if (!expected.isEmpty() && !annotations(pod).path(key).asText(expected)
                .replace("docker/default", "runtime/default").equals(expected)) {
            problems.forbidden(path.field("securityContext").field(field).field("type"),
                    "must match the annotation " + key);
        }
    }

    /** Returns a profile in annotation syntax, or empty if there is none. */
    private static String annotation(JsonNode profile) {
        return switch (Tree.text(profile, "type")) {
            case "Unconfined" -> "unconfined";
            case "RuntimeDefault" -> "runtime/default";
            case "Localhost" ->
                profile.has("localhostProfile") ? LOCALHOST + Tree.text(profile, "localhostProfile") : "";
            default -> "";
        };
    }

    static void change(ObjectNode updated, ObjectNode old, FieldPath path, Problems problems) {
        for (String key : Tree.names(annotations(updated), annotations(old))) {
            if ((key.equals(MIRROR) || key.startsWith(APP_ARMOR))
                    && !annotations(updated).path(key).equals(annotations(old).path(key))) {
                problems.forbidden(path.key(key), "may not add, remove or update this annotation");
            }
        }
    }

    private static ObjectNode annotations(JsonNode pod) {
        return Tree.view(Tree.view(pod, "metadata"), "annotations");
    }
}
