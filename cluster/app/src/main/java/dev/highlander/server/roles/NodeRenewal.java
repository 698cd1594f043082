package dev.highlander.server.roles;

import dev.highlander.app.cli.UserError;
import dev.highlander.controlplane.apiserver.internal.renewal.NodeRenewalSigner;
import dev.highlander.pki.Credential;
import dev.highlander.pki.Kubeconfig;
import dev.highlander.pki.Pem;
import dev.highlander.pki.SigningRequest;
import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequest;
import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequestBuilder;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Renews the certificate in a node's kubeconfig after 80% of its lifetime, by a CSR for a new key. The node's client and
 * server then find it in that file. A failed run is continued by the next. Not thread-safe.
 */
final class NodeRenewal implements Runnable {
    static final Duration INTERVAL = Duration.ofSeconds(20);
    private static final Logger LOG = LoggerFactory.getLogger(NodeRenewal.class);

    private final KubernetesClient client;
    private final Path kubeconfig;
    private final Supplier<Config> reread;
    private final InstantSource clock;
    private @Nullable Pending pending;

    /** A CSR that has been sent. Keeping it limits a node to one, until the API server deletes that. */
    private record Pending(String name, PrivateKey key, X509Certificate replaces) {}

    NodeRenewal(KubernetesClient client, Path kubeconfig, Supplier<Config> reread, InstantSource clock) {
        this.client = client;
        this.kubeconfig = kubeconfig;
        this.reread = reread;
        this.clock = clock;
    }

    /** Names the cause, since the API server only answers 401. */
    static void requireUnexpired(X509Certificate certificate, Path kubeconfig, Instant now) {
        Instant expiry = certificate.getNotAfter().toInstant();
        if (now.isAfter(expiry)) {
            throw new UserError("the node's certificate in " + kubeconfig + " expired at " + expiry
                    + "; write a new one with \"highlander kubeconfig node:NAME\" on the API server's machine");
        }
    }

    @Override
    public void run() {
        if (!Files.isRegularFile(kubeconfig)) {
            return;
        }
        try {
            Config config = reread.get();
            X509Certificate present = NodeCertificate.read(config, kubeconfig).chain().getFirst();
            requireUnexpired(present, kubeconfig, clock.instant());
            if (!isDue(present)) {
                return;
            }
            if (config.getClientCertData() == null || config.getClientKeyData() == null) {
                throw new UserError("the node cannot renew a certificate or key that " + kubeconfig
                        + " keeps in another file; embed them with \"kubectl config view --flatten\"");
            }
            if (pending == null || !pending.replaces().equals(present)) {
                pending = request(present);
            }
            collect(pending, config);
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException("cannot renew the node's certificate: " + e.getMessage(), e);
        }
    }

    private boolean isDue(X509Certificate certificate) {
        Instant end = certificate.getNotAfter().toInstant();
        Duration lifetime = Duration.between(certificate.getNotBefore().toInstant(), end);
        return clock.instant().isAfter(end.minus(lifetime.dividedBy(5)));
    }

    private Pending request(X509Certificate present) throws IOException, GeneralSecurityException {
        KeyPair keys = Credential.newKeys();
        CertificateSigningRequest request = new CertificateSigningRequestBuilder().withNewMetadata()
                .withGenerateName("node-renewal-")
                .addToAnnotations(NodeRenewalSigner.CERTIFICATE, Pem.encode(present)).endMetadata()
                .withNewSpec().withSignerName(NodeRenewalSigner.NAME)
                .withUsages("digital signature", "client auth", "server auth")
                .withRequest(SigningRequest.create(present.getSubjectX500Principal(), keys)).endSpec().build();
        return new Pending(client.resource(request).create().getMetadata().getName(), keys.getPrivate(), present);
    }

    private void collect(Pending sent, Config config) throws IOException {
        CertificateSigningRequest request = client.resources(CertificateSigningRequest.class).withName(sent.name())
                .get();
        if (request == null) {
            pending = null;
            return;
        }
        var status = request.getStatus();
        for (var condition : status.getConditions()) {
            if (List.of("Denied", "Failed").contains(condition.getType())) {
                throw new IOException(
                        "CSR " + sent.name() + " is " + condition.getType() + ": " + condition.getMessage());
            }
        }
        if (status.getCertificate() == null) {
            return;
        }
        String pem = new String(Base64.getDecoder().decode(status.getCertificate()), StandardCharsets.US_ASCII);
        Credential renewed = new Credential(sent.key(), Pem.certificates("CSR " + sent.name(), pem).getFirst());
        if (!renewed.belongsTogether()) {
            throw new IOException("CSR " + sent.name() + " has a certificate for another key");
        }
        Kubeconfig.replaceCredential(kubeconfig, config.getClientCertData(), config.getClientKeyData(), renewed);
        LOG.info("event=node-certificate-renewed expiry={}", renewed.certificate().getNotAfter().toInstant());
    }
}
