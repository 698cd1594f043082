package dev.highlander.controlplane.apiserver.admission.review;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.patch.JsonPatch;
import dev.highlander.controlplane.apiserver.remote.RemoteFailedException;
import dev.highlander.controlplane.apiserver.schema.DocumentException;
import dev.highlander.controlplane.apiserver.schema.RawDocuments;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import dev.highlander.controlplane.apiserver.status.ApiStatus.Cause;
import dev.highlander.controlplane.apiserver.status.ApiStatus.Details;
import dev.highlander.controlplane.apiserver.status.StatusException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A webhook's parsed {@code AdmissionResponse}.
 *
 * @param refusal the denial, or null if the request is allowed
 * @param patch the patch to apply, or null
 * @param warnings the warnings for the client
 * @param annotations the audit annotations
 */
record WebhookResponse(@Nullable StatusException refusal, @Nullable JsonPatch patch, List<String> warnings,
        Map<String, String> annotations) {
    private static final int LOWEST_FAULT = 400;

    /**
     * Parses an AdmissionReview's {@code response}.
     *
     * @param webhook the webhook's name
     * @param version the version of the review that was sent
     * @param mutates whether the webhook may return a patch
     * @throws RemoteFailedException if the response is invalid or does not match the request
     */
    static WebhookResponse read(String webhook, String version, String uid, boolean mutates, ObjectNode review)
            throws RemoteFailedException {
        JsonNode response = review.path("response");
        if (!response.isObject()) {
            throw invalid("webhook response was absent");
        }
        if (version.equals("v1")) {
            check(uid, mutates, review, response);
        }
        List<String> warnings = new ArrayList<>();
        response.path("warnings").forEach(warning -> warnings.add(warning.asText()));
        Map<String, String> annotations = new LinkedHashMap<>();
        response.path("auditAnnotations").properties()
                .forEach(entry -> annotations.put(webhook + "/" + entry.getKey(), entry.getValue().asText()));
        StatusException refusal = response.path("allowed").asBoolean()
                ? null
                : refusal(webhook, response.path("status"));
        String patch = response.path("patch").asText("");
        return new WebhookResponse(refusal, refusal != null || !mutates || patch.isEmpty() ? null : patch(patch),
                warnings,
                annotations);
    }

    private static void check(String uid, boolean mutates, ObjectNode review, JsonNode response)
            throws RemoteFailedException {
        if (!response.path("uid").asText().equals(uid)) {
            throw invalid("expected response.uid=\"" + uid + "\", got \"" + response.path("uid").asText() + "\"");
        }
        String apiVersion = review.path("apiVersion").asText();
        String kind = review.path("kind").asText();
        if (!apiVersion.equals("admission.k8s.io/v1") || !kind.equals("AdmissionReview")) {
            throw invalid("expected webhook response of admission.k8s.io/v1, Kind=AdmissionReview, got " + apiVersion
                    + ", Kind=" + kind);
        }
        boolean patch = !response.path("patch").asText("").isEmpty();
        boolean type = response.hasNonNull("patchType");
        if (!mutates && (patch || type)) {
            throw invalid("validating webhook may not return response." + (patch ? "patch" : "patchType"));
        }
        if (patch != type) {
            throw invalid(patch
                    ? "webhook returned response.patch but not response.patchType"
                    : "webhook returned response.patchType but not response.patch");
        }
        if (type && !response.path("patchType").asText().equals("JSONPatch")) {
            throw new RemoteFailedException("unsupported patch type \"" + response.path("patchType").asText() + "\"");
        }
    }

    private static RemoteFailedException invalid(String why) {
        return new RemoteFailedException("received invalid webhook response: " + why);
    }

    private static JsonPatch patch(String encoded) {
        try {
            return JsonPatch.parse(RawDocuments.json(Base64.getDecoder().decode(encoded)));
        } catch (DocumentException | IllegalArgumentException | StatusException e) {
            throw ApiStatus.internal(String.valueOf(e.getMessage()));
        }
    }

    private static StatusException refusal(String webhook, JsonNode status) {
        String denied = "admission webhook \"" + webhook + "\" denied the request";
        String message = status.path("message").asText("");
        String reason = status.path("reason").asText("");
        String words = !message.isEmpty()
                ? denied + ": " + message
                : !reason.isEmpty() ? denied + ": " + reason : denied + " without explanation";
        int code = Math.max(LOWEST_FAULT, status.path("code").asInt(0));
        return new ApiStatus(code, reason.isEmpty() ? null : reason, words, details(status.path("details")))
                .exception();
    }

    private static @Nullable Details details(JsonNode details) {
        if (!details.isObject()) {
            return null;
        }
        List<Cause> causes = new ArrayList<>();
        details.path("causes").forEach(cause -> causes.add(new Cause(cause.path("reason").asText(""),
                cause.path("message").asText(""), textOrNull(cause, "field"))));
        return new Details(textOrNull(details, "name"), textOrNull(details, "group"), textOrNull(details, "kind"),
                textOrNull(details, "uid"), causes, details.path("retryAfterSeconds").asInt(0));
    }

    private static @Nullable String textOrNull(JsonNode node, String field) {
        return node.hasNonNull(field) ? node.path(field).asText() : null;
    }
}
