package dev.highlander.controlplane.apiserver.schema;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Whole objects inside custom resources: they have a kind, a version and a name of the right shape. */
final class EmbeddedObjects {

    private static final Pattern KIND = Pattern.compile("(?i)[a-z]([-a-z0-9]{0,61}[a-z0-9])?");

    private EmbeddedObjects() {}

    static void check(JsonNode object, FieldPath path, Problems problems) {
        String kind = object.path("kind").asText("");
        if (kind.isEmpty()) {
            problems.required(path.field("kind"), "must not be empty");
        } else if (!KIND.matcher(kind).matches()) {
            problems.invalid(path.field("kind"), kind,
                    "a DNS-1035 label must consist of lower case alphanumeric characters or '-'");
        }
        if (object.path("apiVersion").asText("").isEmpty()) {
            problems.required(path.field("apiVersion"), "must not be empty");
        }
        for (String field : List.of("name", "generateName")) {
            String name = object.path("metadata").path(field).asText("");
            if (name.contains("/") || name.contains("%") || (field.equals("name") && name.matches("\\.\\.?"))) {
                problems.invalid(path.field("metadata").field(field), name,
                        "may not be '.' or '..', nor contain '/' or '%'");
            }
        }
        FieldPath labels = path.field("metadata").field("labels");
        object.path("metadata").path("labels").forEachEntry((key, value) -> {
            NameFormats.qualifiedName(key).forEach(message -> problems.invalid(labels, key, message));
            NameFormats.labelValue(value.asText()).forEach(message -> problems.invalid(labels, value, message));
        });
        object.path("metadata").path("annotations").fieldNames().forEachRemaining(key -> NameFormats
                .qualifiedName(key.toLowerCase(Locale.ROOT))
                .forEach(message -> problems.invalid(path.field("metadata").field("annotations"), key, message)));
        String namespace = object.path("metadata").path("namespace").asText("");
        if (!namespace.isEmpty() && !NameFormats.dnsLabel(namespace).isEmpty()) {
            problems.invalid(path.field("metadata").field("namespace"), namespace,
                    "must be a lowercase RFC 1123 label");
        }
    }
}
