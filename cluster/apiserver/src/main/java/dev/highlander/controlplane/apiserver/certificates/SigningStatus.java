package dev.highlander.controlplane.apiserver.certificates;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.json.Metadata;
import dev.highlander.controlplane.apiserver.schema.FieldPath;
import dev.highlander.controlplane.apiserver.schema.Problems;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import dev.highlander.pki.Pem;
import dev.highlander.pki.PkiException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The rules for a CSR's status: only {@code approval} decides, and a decision, failure or certificate is final. */
final class SigningStatus {
    private static final List<String> DECISIONS = List.of("Approved", "Denied");
    private static final List<String> FINAL = List.of("Approved", "Denied", "Failed");
    private static final FieldPath CONDITIONS = FieldPath.of("status", "conditions");
    private static final FieldPath CERTIFICATE = FieldPath.of("status", "certificate");

    private SigningStatus() {}

    /** A CSR's condition of this type, or null. */
    static @Nullable JsonNode condition(JsonNode request, String type) {
        for (JsonNode condition : request.at("/status/conditions")) {
            if (condition.path("type").asText().equals(type)) {
                return condition;
            }
        }
        return null;
    }

    /** Undoes a signer's edits of the decision, since its client may drop fields that it does not know. */
    static void keepDecision(ObjectNode request, ObjectNode old) {
        for (String type : DECISIONS) {
            if (condition(request, type) instanceof ObjectNode sent
                    && condition(old, type) instanceof ObjectNode stored) {
                sent.removeAll().setAll(stored);
            }
        }
    }

    /** Rejects an invalid change with 422. */
    static void validate(ObjectNode request, ObjectNode old, boolean mayDecide) {
        Problems problems = new Problems();
        checkConditions(request.at("/status/conditions"), problems);
        for (String type : FINAL) {
            boolean had = condition(old, type) != null;
            boolean has = condition(request, type) != null;
            if (had && !has) {
                problems.forbidden(CONDITIONS, "updates may not remove a condition of type \"" + type + "\"");
            } else if (has && !had && !mayDecide && DECISIONS.contains(type)) {
                problems.forbidden(CONDITIONS,
                        "only the approval subresource may add a condition of type \"" + type + "\"");
            }
        }
        checkCertificate(request.at("/status/certificate").asText(), old.at("/status/certificate").asText(), problems);
        if (!problems.isEmpty()) {
            throw ApiStatus.invalid(SigningRequests.GROUP, "CertificateSigningRequest", Metadata.of(old).name(),
                    problems.all());
        }
    }

    private static void checkConditions(JsonNode conditions, Problems problems) {
        Set<String> types = new HashSet<>();
        for (int i = 0; i < conditions.size(); i++) {
            JsonNode type = conditions.path(i).path("type");
            if (type.asText().isEmpty()) {
                problems.required(CONDITIONS.index(i).field("type"), "");
            } else if (!types.add(type.asText())) {
                problems.duplicate(CONDITIONS.index(i).field("type"), type);
            }
            JsonNode status = conditions.path(i).path("status");
            List<String> supported = FINAL.contains(type.asText())
                    ? List.of("True")
                    : List.of("False", "True", "Unknown");
            if (!supported.contains(status.asText())) {
                problems.notSupported(CONDITIONS.index(i).field("status"), status, supported);
            }
        }
        if (types.containsAll(DECISIONS)) {
            problems.forbidden(CONDITIONS, "a request cannot be both Approved and Denied");
        }
    }

    private static void checkCertificate(String certificate, String before, Problems problems) {
        if (certificate.equals(before)) {
            return;
        }
        if (!before.isEmpty()) {
            problems.forbidden(CERTIFICATE, "an issued certificate cannot be changed");
            return;
        }
        try {
            var _ = Pem.certificates("the value",
                    new String(Base64.getMimeDecoder().decode(certificate), StandardCharsets.US_ASCII));
        } catch (PkiException e) {
            problems.invalid(CERTIFICATE, "<certificate data>", String.valueOf(e.getMessage()));
        }
    }
}
