package dev.highlander.controlplane.apiserver.certificates;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.access.Attributes;
import dev.highlander.controlplane.apiserver.access.Authorizer;
import dev.highlander.controlplane.apiserver.admission.AdmissionRequest;
import dev.highlander.controlplane.apiserver.admission.AdmissionStep;
import dev.highlander.controlplane.apiserver.cluster.ClusterReader;
import dev.highlander.controlplane.apiserver.identity.User;
import dev.highlander.controlplane.apiserver.kinds.Subresource;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import dev.highlander.pki.PkiException;
import dev.highlander.pki.SigningRequest;

/**
 * Admission for CertificateSigningRequests. It records the requesting user, keeps the spec immutable, requires the
 * {@code approve} or {@code sign} permission on the signer, and rejects client certificates for superusers.
 *
 * <p>This combines Kubernetes' CSR strategy with its plugins {@code CertificateApproval}, {@code CertificateSigning}
 * and {@code CertificateSubjectRestriction}.
 */
public final class SigningRequests implements AdmissionStep {
    static final String GROUP = "certificates.k8s.io";
    static final String PLURAL = "certificatesigningrequests";
    static final String APPROVAL = "approval";

    private final Authorizer authorizer;

    public SigningRequests(Authorizer authorizer) {
        this.authorizer = authorizer;
    }

    @Override
    public void mutate(AdmissionRequest request, ClusterReader cluster) {
        ObjectNode object = request.object();
        if (object == null || !isAbout(request)) {
            return;
        }
        ObjectNode old = request.old();
        if (old == null) {
            setRequester(object.withObject("/spec"), request.user());
            return;
        }
        object.set("spec", old.path("spec").deepCopy());
        if (request.subresource().equals(APPROVAL)) {
            JsonNode conditions = object.path("status").path("conditions");
            ObjectNode status = old.path("status") instanceof ObjectNode before
                    ? before.deepCopy()
                    : object.objectNode();
            object.set("status", status);
            if (conditions.isArray()) {
                status.set("conditions", conditions);
            } else {
                status.remove("conditions");
            }
        } else if (request.subresource().equals(Subresource.STATUS)) {
            SigningStatus.keepDecision(object, old);
        }
    }

    private static boolean isAbout(AdmissionRequest request) {
        return request.kind().plural().equals(PLURAL) && request.kind().group().equals(GROUP);
    }

    private static void setRequester(ObjectNode spec, User user) {
        spec.put("username", user.name());
        spec.remove("uid");
        if (!user.uid().isEmpty()) {
            spec.put("uid", user.uid());
        }
        ArrayNode groups = spec.putArray("groups");
        user.groups().forEach(groups::add);
        spec.remove("extra");
        if (!user.extra().isEmpty()) {
            ObjectNode extra = spec.putObject("extra");
            user.extra().forEach((key, values) -> {
                ArrayNode list = extra.putArray(key);
                values.forEach(list::add);
            });
        }
    }

    @Override
    public void validate(AdmissionRequest request, ClusterReader cluster) {
        ObjectNode object = request.object();
        if (object == null || !isAbout(request)) {
            return;
        }
        String signer = object.path("spec").path("signerName").asText();
        ObjectNode old = request.old();
        if (old == null) {
            refuseSuperusers(request, signer, object.path("spec").path("request").asText());
        } else if (request.subresource().equals(APPROVAL)) {
            SigningStatus.validate(object, old, true);
            require("approve", signer, request);
        } else if (request.subresource().equals(Subresource.STATUS)
                && !object.path("status").equals(old.path("status"))) {
            SigningStatus.validate(object, old, false);
            require("sign", signer, request);
        }
    }

    private static void refuseSuperusers(AdmissionRequest request, String signer, String encoded) {
        if (!signer.equals(BuiltInSigner.CLIENT.id())) {
            return;
        }
        try {
            String rejection = BuiltInSigner.CLIENT.rejection(SigningRequest.read(encoded));
            if (!rejection.isEmpty()) {
                throw ApiStatus.forbidden(GROUP, PLURAL, request.name(), rejection);
            }
        } catch (PkiException e) {
            throw ApiStatus.badRequest("spec.request: " + e.getMessage());
        }
    }

    /** Requires the verb on the signer's name or on {@code DOMAIN/*}. */
    private void require(String verb, String signer, AdmissionRequest request) {
        String domain = signer.substring(0, Math.max(0, signer.indexOf('/'))) + "/*";
        if (!may(request.user(), verb, signer) && !may(request.user(), verb, domain)) {
            throw ApiStatus.forbidden(GROUP, PLURAL, request.name(),
                    "user not permitted to " + verb + " requests with signerName \"" + signer + "\"");
        }
    }

    private boolean may(User user, String verb, String signer) {
        return authorizer.authorize(user, new Attributes(verb, GROUP, "signers", "", "", signer, "")).allowed();
    }
}
