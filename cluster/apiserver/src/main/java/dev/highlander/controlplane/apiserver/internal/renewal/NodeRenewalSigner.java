package dev.highlander.controlplane.apiserver.internal.renewal;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.controlplane.apiserver.access.NodeAuthorizer;
import dev.highlander.controlplane.apiserver.identity.Authenticator;
import dev.highlander.controlplane.apiserver.identity.User;
import dev.highlander.controlplane.apiserver.status.StatusException;
import dev.highlander.pki.CertificateAuthority;
import dev.highlander.pki.Pem;
import dev.highlander.pki.PkiException;
import dev.highlander.pki.SigningRequest;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * The signer that renews a node's certificate. Kubernetes' signers do not fit, because our node has one certificate as
 * client and server.
 *
 * <p>The CSR carries the certificate that its sender authenticated with. The new one differs from that only in key and
 * validity, so a node gains no name or address, and nobody needs to approve.
 */
public final class NodeRenewalSigner {
    /** The CSR's {@code signerName}. */
    public static final String NAME = "highlander.plexobject.io/node-renewal";
    /** The CSR's annotation with the present certificate, in PEM. */
    public static final String CERTIFICATE = "highlander.plexobject.io/renews";

    private NodeRenewalSigner() {}

    /**
     * Issues the certificate for a stored CSR.
     *
     * @throws PkiException unless a node has asked for the renewal of its own valid certificate
     */
    public static X509Certificate sign(JsonNode request, CertificateAuthority authority) throws PkiException {
        X509Certificate present = Pem.certificates("annotation " + CERTIFICATE,
                request.at("/metadata/annotations").path(CERTIFICATE).asText()).getFirst();
        JsonNode spec = request.path("spec");
        User holder;
        try {
            holder = Authenticator.subject(present);
        } catch (StatusException e) {
            throw new PkiException("the certificate in annotation " + CERTIFICATE + " names no user", e);
        }
        boolean onlyNode = NodeAuthorizer.nodeOf(holder).isPresent()
                && holder.groups().equals(List.of(NodeAuthorizer.NODES, User.AUTHENTICATED));
        String credential = spec.path("extra").path(User.CREDENTIAL_ID).path(0).asText();
        if (!onlyNode || !holder.name().equals(spec.path("username").asText())
                || !List.of(credential).equals(holder.extra().get(User.CREDENTIAL_ID))) {
            throw new PkiException("this signer renews only the node certificate that the request was sent with", null);
        }
        return authority.renewMember(present, SigningRequest.read(spec.path("request").asText()));
    }
}
