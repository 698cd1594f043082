package dev.highlander.controlplane.apiserver.kinds.rules;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.kinds.NameRule;
import dev.highlander.controlplane.apiserver.schema.FieldPath;
import dev.highlander.controlplane.apiserver.schema.NameFormats;
import dev.highlander.controlplane.apiserver.schema.Problems;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Validates ObjectMeta, for both built-in kinds and custom resources. */
public final class MetadataRules {
    private static final FieldPath METADATA = FieldPath.of("metadata");
    private static final int ANNOTATION_BYTES = 256 * 1024;
    private static final List<String> STANDARD_FINALIZERS = List.of("kubernetes", "orphan", "foregroundDeletion");

    /** The built-in groups whose finalizers need no domain, like those of custom resources. */
    private static final Set<String> ANY_FINALIZER = Set.of("admissionregistration.k8s.io/", "apiextensions.k8s.io/",
            "apiregistration.k8s.io/", "coordination.k8s.io/", "node.k8s.io/");

    private MetadataRules() {}

    /**
     * Validates a built-in object's metadata.
     *
     * @param object the whole object
     * @param namespaced whether it must have a namespace
     * @param names the format of its name
     * @param problems collects the errors
     */
    public static void validate(ObjectNode object, boolean namespaced, NameRule names, Problems problems) {
        ObjectNode metadata = Tree.view(object, "metadata");
        validate(metadata, METADATA, namespaced, names, problems);
        String apiVersion = Tree.text(object, "apiVersion");
        if (!ANY_FINALIZER.contains(apiVersion.substring(0, apiVersion.indexOf('/') + 1))) {
            kubernetesFinalizers(metadata, METADATA, problems);
        }
    }

    /** Validates metadata at a path. These are the only metadata rules for custom resources. */
    public static void validate(ObjectNode metadata, FieldPath path, boolean namespaced, NameRule names,
            Problems problems) {
        String prefix = Tree.text(metadata, "generateName");
        if (!prefix.isEmpty()) {
            report(problems, path.field("generateName"), prefix, name(names, NameFormats.completed(prefix)));
        }
        String name = Tree.text(metadata, "name");
        if (name.isEmpty()) {
            problems.required(path.field("name"), "name or generateName is required");
        } else {
            report(problems, path.field("name"), name, name(names, name));
        }
        String namespace = Tree.text(metadata, "namespace");
        if (!namespaced && !namespace.isEmpty()) {
            problems.forbidden(path.field("namespace"), "not allowed on this type");
        } else if (namespaced && namespace.isEmpty()) {
            problems.required(path.field("namespace"), "");
        } else if (namespaced) {
            report(problems, path.field("namespace"), namespace, NameFormats.dnsLabel(namespace));
        }
        labels(Tree.view(metadata, "labels"), path.field("labels"), problems);
        annotations(Tree.view(metadata, "annotations"), path.field("annotations"), problems);
        owners(Tree.list(metadata, "ownerReferences"), path.field("ownerReferences"), problems);
        finalizers(Tree.list(metadata, "finalizers"), path.field("finalizers"), problems);
    }

    /** A resource that is embedded in a custom resource needs no name and no namespace. */
    static void validateEmbedded(ObjectNode metadata, FieldPath path, Problems problems) {
        ObjectNode named = Tree.text(metadata, "name").isEmpty()
                ? metadata.deepCopy().put("name", "unnamed")
                : metadata;
        validate(named, path, !Tree.text(metadata, "namespace").isEmpty(), NameRule.PATH_SEGMENT, problems);
        if (metadata.path("generation").asLong() < 0) {
            problems.invalid(path.field("generation"), metadata.path("generation"),
                    "must be greater than or equal to 0");
        }
    }

    /**
     * Rejects new finalizers on a terminating object. The error is reported twice, because Kubernetes checks this in
     * both generic and per-kind validation, and some clients count the causes.
     */
    public static void validateUpdate(ObjectNode updated, ObjectNode old, Problems problems) {
        ObjectNode now = Tree.view(updated, "metadata");
        ObjectNode before = Tree.view(old, "metadata");
        if (!Tree.has(before, "deletionTimestamp")) {
            return;
        }
        List<String> added = new ArrayList<>();
        List<String> known = texts(Tree.list(before, "finalizers"));
        for (String finalizer : texts(Tree.list(now, "finalizers"))) {
            if (!known.contains(finalizer)) {
                added.add('"' + finalizer + '"');
            }
        }
        for (int look = 0; look < 2 && !added.isEmpty(); look++) {
            problems.forbidden(METADATA.field("finalizers"),
                    "no new finalizers can be added if the object is being deleted, found new finalizers []string{"
                            + String.join(", ", added) + "}");
        }
    }

    /** Validates labels. Errors have the path of the map, not of the key. */
    public static void labels(ObjectNode labels, FieldPath path, Problems problems) {
        for (Map.Entry<String, JsonNode> label : labels.properties()) {
            report(problems, path, label.getKey(), NameFormats.qualifiedName(label.getKey()));
            String value = label.getValue().asText();
            report(problems, path, value, NameFormats.labelValue(value));
        }
    }

    static void annotations(ObjectNode annotations, FieldPath path, Problems problems) {
        long size = 0;
        for (Map.Entry<String, JsonNode> annotation : annotations.properties()) {
            String key = annotation.getKey();
            report(problems, path, key, NameFormats.qualifiedName(key.toLowerCase(Locale.ROOT)));
            size += bytes(key) + bytes(annotation.getValue().asText());
        }
        if (size > ANNOTATION_BYTES) {
            problems.tooLong(path, ANNOTATION_BYTES);
        }
    }

    /** Returns a name's format errors. */
    static List<String> name(NameRule rule, String name) {
        return switch (rule) {
            case DNS_SUBDOMAIN -> NameFormats.dnsSubdomain(name);
            case DNS_LABEL -> NameFormats.dnsLabel(name);
            case DNS_1035_LABEL -> NameFormats.dns1035Label(name);
            case PATH_SEGMENT -> NameFormats.pathSegment(name);
        };
    }

    static void report(Problems problems, FieldPath path, String value, List<String> messages) {
        for (String message : messages) {
            problems.invalid(path, value, message);
        }
    }

    private static void owners(ArrayNode owners, FieldPath path, Problems problems) {
        String controller = "";
        for (JsonNode owner : owners) {
            String apiVersion = Tree.text(owner, "apiVersion");
            if (apiVersion.isEmpty() || apiVersion.endsWith("/")) {
                problems.invalid(path.field("apiVersion"), apiVersion, "version must not be empty");
            }
            for (String field : List.of("kind", "name", "uid")) {
                if (Tree.text(owner, field).isEmpty()) {
                    problems.invalid(path.field(field), "", "must not be empty");
                }
            }
            if (apiVersion.equals("v1") && Tree.text(owner, "kind").equals("Event")) {
                problems.invalid(path, owner, "/v1, Kind=Event is disallowed from being an owner");
            }
        }
        for (JsonNode owner : owners) {
            if (Tree.flag(owner, "controller")) {
                if (!controller.isEmpty()) {
                    problems.invalid(path, owners,
                            "Only one reference can have Controller set to true. Found \"true\" in "
                                    + "references for " + controller + " and " + Tree.text(owner, "name"));
                    return;
                }
                controller = Tree.text(owner, "name");
            }
        }
    }

    private static void finalizers(ArrayNode finalizers, FieldPath path, Problems problems) {
        boolean orphan = false;
        boolean foreground = false;
        for (JsonNode finalizer : finalizers) {
            String name = finalizer.asText();
            report(problems, path, name, NameFormats.qualifiedName(name));
            orphan |= name.equals("orphan");
            foreground |= name.equals("foregroundDeletion");
        }
        if (orphan && foreground) {
            problems.invalid(path, finalizers, "finalizer orphan and foregroundDeletion cannot be both set");
        }
    }

    private static void kubernetesFinalizers(ObjectNode metadata, FieldPath path, Problems problems) {
        ArrayNode finalizers = Tree.list(metadata, "finalizers");
        for (int i = 0; i < finalizers.size(); i++) {
            String name = finalizers.get(i).asText();
            if (name.indexOf('/') < 0 && !STANDARD_FINALIZERS.contains(name)) {
                problems.invalid(path.field("finalizers").index(i), name,
                        "name is neither a standard finalizer name nor is it fully qualified");
            }
        }
    }

    private static List<String> texts(ArrayNode list) {
        List<String> texts = new ArrayList<>(list.size());
        for (JsonNode text : list) {
            texts.add(text.asText());
        }
        return texts;
    }

    private static long bytes(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > 127) {
                return text.getBytes(StandardCharsets.UTF_8).length;
            }
        }
        return text.length();
    }
}
