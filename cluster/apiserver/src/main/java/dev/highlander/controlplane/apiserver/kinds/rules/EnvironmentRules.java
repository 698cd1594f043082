package dev.highlander.controlplane.apiserver.kinds.rules;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.schema.FieldPath;
import dev.highlander.controlplane.apiserver.schema.NameFormats;
import dev.highlander.controlplane.apiserver.schema.Problems;
import java.util.List;
import java.util.Locale;

/** Validates {@code env}, {@code envFrom} and the downward API references, which volumes use too. */
final class EnvironmentRules {
    /** The {@code fieldRef} paths that environment variables support. */
    private static final List<String> FOR_VARIABLES = List.of("metadata.name", "metadata.namespace", "metadata.uid",
            "spec.nodeName", "spec.serviceAccountName", "status.hostIP", "status.hostIPs", "status.podIP",
            "status.podIPs");
    /** The {@code fieldRef} paths that downward API volumes support. */
    static final List<String> FOR_FILES = List.of("metadata.annotations", "metadata.labels", "metadata.name",
            "metadata.namespace", "metadata.uid");

    private static final List<String> KNOWN = List.of("metadata.annotations", "metadata.labels", "metadata.name",
            "metadata.namespace", "metadata.uid", "spec.nodeName", "spec.restartPolicy", "spec.serviceAccountName",
            "spec.schedulerName", "status.phase", "status.hostIP", "status.hostIPs", "status.podIP", "status.podIPs");
    private static final List<String> RESOURCES = List.of("limits.cpu", "limits.ephemeral-storage", "limits.memory",
            "requests.cpu", "requests.ephemeral-storage", "requests.memory");
    private static final String MORE_THAN_ONE = "may not have more than one field specified at a time";

    private EnvironmentRules() {}

    static void variables(ArrayNode variables, FieldPath path, Problems problems) {
        for (int i = 0; i < variables.size(); i++) {
            JsonNode variable = variables.get(i);
            FieldPath here = path.index(i);
            Check.format(variable, "name", here, problems, NameFormats::environmentName);
            if (variable.get("valueFrom") instanceof ObjectNode source) {
                valueFrom(source, !Tree.text(variable, "value").isEmpty(), here.field("valueFrom"), problems);
            }
        }
    }

    static void sources(ArrayNode sources, FieldPath path, Problems problems) {
        for (int i = 0; i < sources.size(); i++) {
            JsonNode source = sources.get(i);
            FieldPath here = path.index(i);
            Check.formatIfGiven(source, "prefix", here, problems, NameFormats::environmentName);
            int given = 0;
            for (String field : List.of("configMapRef", "secretRef")) {
                if (source.get(field) instanceof ObjectNode reference) {
                    given++;
                    Check.format(reference, "name", here.field(field), problems,
                            name -> NameFormats.dnsSubdomain(NameFormats.completed(name)));
                }
            }
            if (given == 0) {
                problems.invalid(path, "", "must specify one of: `configMapRef` or `secretRef`");
            } else if (given > 1) {
                problems.invalid(path, "", MORE_THAN_ONE);
            }
        }
    }

    static void podField(JsonNode reference, List<String> allowed, FieldPath path, Problems problems) {
        if (!Check.required(reference, "apiVersion", path, problems)
                || !Check.required(reference, "fieldPath", path, problems)) {
            return;
        }
        String field = Tree.text(reference, "fieldPath");
        int bracket = field.endsWith("']") ? field.indexOf("['") : -1;
        String base = bracket < 0 ? field : field.substring(0, bracket);
        if (!Tree.text(reference, "apiVersion").equals("v1")) {
            problems.invalid(path.field("fieldPath"), field,
                    "error converting fieldPath: unsupported pod version: " + Tree.text(reference, "apiVersion"));
        } else if (!KNOWN.contains(base)) {
            problems.invalid(path.field("fieldPath"), field,
                    "error converting fieldPath: field label not supported: " + field);
        } else if (bracket < 0) {
            if (!allowed.contains(field)) {
                problems.notSupported(path.field("fieldPath"), JsonNodeFactory.instance.textNode(field), allowed);
            }
        } else if (base.equals("metadata.annotations") || base.equals("metadata.labels")) {
            String key = field.substring(bracket + 2, field.length() - 2);
            Check.format(base.equals("metadata.labels") ? key : key.toLowerCase(Locale.ROOT), path, problems,
                    NameFormats::qualifiedName);
        } else {
            problems.invalid(path, base, "does not support subscript");
        }
    }

    static void resourceField(JsonNode reference, boolean containerNeeded, FieldPath path, Problems problems) {
        if (containerNeeded && !Check.required(reference, "containerName", path, problems)) {
            return;
        }
        String resource = Tree.text(reference, "resource");
        if (resource.isEmpty()) {
            problems.required(path.field("resource"), "");
        } else if (!RESOURCES.contains(resource) && !resource.startsWith("limits.hugepages-")
                && !resource.startsWith("requests.hugepages-")) {
            problems.notSupported(path.field("resource"), JsonNodeFactory.instance.textNode(resource), RESOURCES);
        }
        String divisor = reference.path("divisor").asText("0");
        if (RESOURCES.contains(resource)
                && !divisor.matches(resource.endsWith(".cpu") ? "0|1m?" : "0|1([kMGTPE]|[KMGTPE]i)?")) {
            problems.invalid(path.field("divisor"), resource, resource.endsWith(".cpu")
                    ? "only divisor's values 1m and 1 are supported with the cpu resource"
                    : "only divisor's values 1, 1k, 1M, 1G, 1T, 1P, 1E, 1Ki, 1Mi, 1Gi, 1Ti, 1Pi, 1Ei are supported");
        }
    }

    private static void valueFrom(ObjectNode source, boolean hasValue, FieldPath path, Problems problems) {
        int given = 0;
        if (source.get("fieldRef") instanceof ObjectNode reference) {
            given++;
            podField(reference, FOR_VARIABLES, path.field("fieldRef"), problems);
        }
        if (source.get("resourceFieldRef") instanceof ObjectNode reference) {
            given++;
            resourceField(reference, false, path.field("resourceFieldRef"), problems);
        }
        for (String field : List.of("configMapKeyRef", "secretKeyRef")) {
            if (source.get(field) instanceof ObjectNode reference) {
                given++;
                Check.format(Tree.text(reference, "name"), path.field(field).field("name"), problems,
                        NameFormats::dnsSubdomain);
                Check.format(reference, "key", path.field(field), problems, NameFormats::configKey);
            }
        }
        if (given == 0) {
            problems.invalid(path, "",
                    "must specify one of: `fieldRef`, `resourceFieldRef`, `configMapKeyRef` or `secretKeyRef`");
        }
        if (hasValue) {
            if (given != 0) {
                problems.invalid(path, "", "may not be specified when `value` is not empty");
            }
        } else if (given > 1) {
            problems.invalid(path, "", MORE_THAN_ONE);
        }
    }
}
