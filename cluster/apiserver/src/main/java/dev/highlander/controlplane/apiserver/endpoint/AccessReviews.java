package dev.highlander.controlplane.apiserver.endpoint;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.access.Attributes;
import dev.highlander.controlplane.apiserver.json.Metadata;
import dev.highlander.controlplane.apiserver.request.RequestInfo;
import dev.highlander.controlplane.apiserver.schema.FieldPath;
import dev.highlander.controlplane.apiserver.schema.Problems;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import java.util.ArrayList;
import java.util.List;
/** Validates the three kinds of SubjectAccessReview, and reads the request that one asks about. */
final class AccessReviews {
    private static final FieldPath RESOURCE = FieldPath.of("spec", "resourceAttributes");

    private AccessReviews() {}

    static Attributes attributes(ObjectNode review, RequestInfo.Resource request) {
        validate(review, request);
        JsonNode resource = review.at("/spec/resourceAttributes");
        if (resource.isMissingNode()) {
            JsonNode path = review.at("/spec/nonResourceAttributes");
            return new Attributes(path.path("verb").asText(), "", "", "", "", "", path.path("path").asText("/"));
        }
        return new Attributes(resource.path("verb").asText(), resource.path("group").asText(),
                resource.path("resource").asText(), resource.path("subresource").asText(),
                resource.path("namespace").asText(), resource.path("name").asText(), "",
                fields(resource.path("fieldSelector")));
    }

    private static void validate(ObjectNode review, RequestInfo.Resource request) {
        Problems problems = new Problems();
        JsonNode resource = review.at("/spec/resourceAttributes");
        if (resource.isMissingNode() == review.at("/spec/nonResourceAttributes").isMissingNode()) {
            problems.invalid(RESOURCE, resource,
                    "exactly one of nonResourceAttributes or resourceAttributes must be specified");
        }
        ObjectNode metadata = Metadata.of(review).node().deepCopy()
                .remove(List.of("namespace", "managedFields", "creationTimestamp"));
        if (!metadata.isEmpty()) {
            problems.invalid(FieldPath.of("metadata"), metadata, "must be empty");
        }
        String namespace = resource.path("namespace").asText();
        if (request.kind().namespaced() && !namespace.equals(request.namespace())) {
            problems.invalid(RESOURCE.field("namespace"), namespace, "must match metadata.namespace");
        }
        for (String field : List.of("fieldSelector", "labelSelector")) {
            JsonNode selector = resource.path(field);
            if (selector.isObject()
                    && selector.path("rawSelector").asText().isEmpty() == selector.path("requirements").isEmpty()) {
                problems.invalid(RESOURCE.field(field), selector,
                        "exactly one of rawSelector or requirements must be specified");
            }
        }
        if (!problems.isEmpty()) {
            throw ApiStatus.invalid(request.kind().group(), request.kind().names().kind(), "", problems.all());
        }
    }

    /** Keeps the requirements for one exact value, since no other can grant anything. */
    private static String fields(JsonNode selector) {
        List<String> terms = new ArrayList<>();
        for (JsonNode requirement : selector.path("requirements")) {
            if (requirement.path("operator").asText().equals("In") && requirement.path("values").size() == 1) {
                terms.add(escape(requirement.path("key")) + "=" + escape(requirement.at("/values/0")));
            }
        }
        return terms.isEmpty() ? selector.path("rawSelector").asText() : String.join(",", terms);
    }

    private static String escape(JsonNode text) {
        return text.asText().replace("\\", "\\\\").replace(",", "\\,").replace("=", "\\=");
    }
}
