package dev.highlander.controlplane.apiserver;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.json.Metadata;
import dev.highlander.controlplane.apiserver.kinds.custom.VersionConverter;
import dev.highlander.controlplane.apiserver.remote.RemoteFailedException;
import dev.highlander.controlplane.apiserver.remote.Reviewers;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** Implements the CRD conversion strategies {@code None}, which changes only the apiVersion, and {@code Webhook}. */
final class VersionConverters {
    /** The same conversion timeout as in Kubernetes. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    /** The metadata fields that a conversion may change. */
    private static final List<String> CONVERTED = List.of("labels", "annotations");

    private VersionConverters() {}

    /** Returns the converter for a CRD. */
    static VersionConverter of(ObjectNode definition, Reviewers reviewers) {
        JsonNode conversion = definition.path("spec").path("conversion");
        if (!conversion.path("strategy").asText().equals("Webhook")) {
            return VersionConverter.RENAMING;
        }
        JsonNode webhook = conversion.path("webhook");
        boolean old = webhook.path("conversionReviewVersions").path(0).asText().equals("v1beta1");
        return new ByWebhook(webhook.path("clientConfig"), old ? "v1beta1" : "v1", reviewers);
    }

    private record ByWebhook(JsonNode client, String version, Reviewers reviewers) implements VersionConverter {
        @Override
        public List<ObjectNode> convert(List<ObjectNode> objects, String apiVersion) {
            String uid = UUID.randomUUID().toString();
            ObjectNode review = Json.object().put("kind", "ConversionReview").put("apiVersion",
                    "apiextensions.k8s.io/" + version);
            ArrayNode asked = review.putObject("request").put("uid", uid).put("desiredAPIVersion", apiVersion)
                    .putArray("objects");
            objects.forEach(asked::add);
            try {
                return read(reviewers.ask(client, review, TIMEOUT).path("response"), uid, objects, apiVersion);
            } catch (RemoteFailedException e) {
                ObjectNode first = objects.getFirst();
                throw new ApiStatus(500, null, "conversion webhook for " + first.path("apiVersion").asText()
                        + ", Kind=" + first.path("kind").asText() + " failed: " + e.getMessage(), null).exception();
            }
        }

        private static List<ObjectNode> read(JsonNode response, String uid, List<ObjectNode> objects,
                String apiVersion) throws RemoteFailedException {
            JsonNode result = response.path("result");
            if (!result.path("status").asText().equals("Success")) {
                throw new RemoteFailedException(
                        result.path("message").asText("Conversion request failed without a message"));
            }
            if (!response.path("uid").asText().equals(uid)) {
                throw new RemoteFailedException(
                        "expected response.uid=\"" + uid + "\", got \"" + response.path("uid").asText() + "\"");
            }
            JsonNode converted = response.path("convertedObjects");
            if (converted.size() != objects.size()) {
                throw new RemoteFailedException("webhook returned " + converted.size() + " objects, expected "
                        + objects.size());
            }
            List<ObjectNode> all = new ArrayList<>(objects.size());
            for (int i = 0; i < objects.size(); i++) {
                all.add(check(converted.path(i), objects.get(i), apiVersion, i));
            }
            return all;
        }

        /**
         * Checks a converted object's version and identity, and restores its metadata except for labels and
         * annotations.
         */
        private static ObjectNode check(JsonNode converted, ObjectNode object, String apiVersion, int index)
                throws RemoteFailedException {
            String at = "invalid converted object at index " + index + ": ";
            if (!(converted instanceof ObjectNode found) || !found.path("apiVersion").asText().equals(apiVersion)
                    || !found.path("kind").equals(object.path("kind"))) {
                throw new RemoteFailedException(at + "invalid groupVersion or kind (expected " + apiVersion + ", Kind="
                        + object.path("kind").asText() + ", received " + converted.path("apiVersion").asText()
                        + ", Kind=" + converted.path("kind").asText() + ")");
            }
            for (String field : List.of("name", "namespace", "uid")) {
                if (!found.path("metadata").path(field).equals(object.path("metadata").path(field))) {
                    throw new RemoteFailedException(at + "metadata." + field + " changed from "
                            + object.path("metadata").path(field) + " to " + found.path("metadata").path(field));
                }
            }
            Metadata changed = Metadata.of(found);
            ObjectNode metadata = Metadata.of(object).node().deepCopy();
            Metadata kept = new Metadata(metadata);
            CONVERTED.forEach(field -> kept.keepField(field, changed));
            found.set("metadata", metadata);
            return found;
        }
    }
}
