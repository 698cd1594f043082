package dev.highlander.controlplane.apiserver.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.http.Exchange.TrustedUser;
import dev.highlander.pki.CertificateAuthority;
import dev.highlander.pki.Pem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequestBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Approved CertificateSigningRequests are signed. */
class SigningRequestsTest {
    private static final TrustedUser ADMIN = new TrustedUser("admin", List.of("system:masters"));
    private static final TrustedUser JOE = new TrustedUser("joe", List.of("team"));
    private static final String PATH = "/apis/certificates.k8s.io/v1/certificatesigningrequests";
    private static final String CLIENT = "kubernetes.io/kube-apiserver-client";
    private static final String APPROVED = "{'status':{'conditions':[{'type':'Approved','status':'True','reason':'Fine'}]},"
            + "'spec':{'username':'somebody else'}}";

    private final CertificateAuthority authority;
    private final ServerInMemory server;
    private final KeyPair keys;

    SigningRequestsTest() throws Exception {
        authority = CertificateAuthority.create("test", InstantSource.system());
        server = new ServerInMemory(usual -> usual.withAuthority(authority));
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(256);
        keys = generator.generateKeyPair();
    }

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void approvedRequestGetsCertificateForItsKey() throws Exception {
        ObjectNode made = server.ask(ADMIN, "POST", PATH, request("ann", CLIENT, "CN=ann,O=team", "client auth"), 201);
        assertThat(made.at("/spec/username").asText()).isEqualTo("admin");
        assertThat(made.at("/spec/groups/0").asText()).isEqualTo("system:masters");

        ObjectNode approved = server.ask(ADMIN, "PATCH", PATH + "/ann/approval", APPROVED, 200);
        assertThat(approved.at("/spec/username").asText()).isEqualTo("admin");

        String text = new String(Base64.getDecoder().decode(awaitStatus("ann", "/certificate")),
                StandardCharsets.US_ASCII);
        X509Certificate certificate = Pem.certificates("status", text).getFirst();
        certificate.verify(authority.certificate().getPublicKey());
        assertThat(certificate.getPublicKey()).isEqualTo(keys.getPublic());
        assertThat(certificate.getSubjectX500Principal().getName()).contains("CN=ann", "O=team");
        assertThat(Duration.between(certificate.getNotBefore().toInstant(), certificate.getNotAfter().toInstant()))
                .isBetween(Duration.ofHours(1), Duration.ofHours(2));
    }

    @Test
    void failsRequestWithWrongSubjectForItsSigner() throws Exception {
        server.ask(ADMIN, "POST", PATH, request("node", CLIENT + "-kubelet", "CN=ann,O=team", "client auth"), 201);
        server.ask(ADMIN, "PATCH", PATH + "/node/approval", APPROVED, 200);
        assertThat(awaitStatus("node", "/conditions/1/message")).contains("system:nodes");
    }

    @Test
    void rejectsMastersGroupAndUnauthorizedApproval() throws Exception {
        server.ask(ADMIN, "POST", PATH, request("all", CLIENT, "CN=ann,O=system:masters", "client auth"), 403);
        server.ask(ADMIN, "POST", PATH, request("ann", CLIENT, "CN=ann", "client auth"), 201);
        server.ask(ADMIN, "POST", "/apis/rbac.authorization.k8s.io/v1/clusterroles", """
                {'metadata':{'name':'writer'},'rules':[{'apiGroups':['certificates.k8s.io'],
                 'resources':['certificatesigningrequests/approval'],'verbs':['update','patch']}]}""", 201);
        server.ask(ADMIN, "POST", "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings", """
                {'metadata':{'name':'writer'},'roleRef':{'apiGroup':'rbac.authorization.k8s.io','kind':'ClusterRole',
                 'name':'writer'},'subjects':[{'apiGroup':'rbac.authorization.k8s.io','kind':'User','name':'joe'}]}""",
                201);
        ObjectNode refusal = server.ask(JOE, "PATCH", PATH + "/ann/approval", APPROVED, 403);
        assertThat(refusal.path("message").asText()).contains("not permitted to approve requests with signerName");
    }

    private String request(String name, String signer, String subject, String usage) throws Exception {
        byte[] request = new JcaPKCS10CertificationRequestBuilder(new X500Name(subject), keys.getPublic())
                .build(new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate())).getEncoded();
        String pem = "-----BEGIN CERTIFICATE REQUEST-----\n" + Base64.getMimeEncoder().encodeToString(request)
                + "\n-----END CERTIFICATE REQUEST-----\n";
        return "{'metadata':{'name':'" + name + "'},'spec':{'request':'"
                + Base64.getEncoder().encodeToString(pem.getBytes(StandardCharsets.US_ASCII)) + "','signerName':'"
                + signer + "','expirationSeconds':3600,'usages':['" + usage + "']}}";
    }

    private String awaitStatus(String name, String path) {
        return await().until(() -> status(name).at(path).asText(),
                text -> !text.isEmpty());
    }

    private JsonNode status(String name) throws IOException {
        return server.ask(ADMIN, "GET", PATH + "/" + name, "", 200).path("status");
    }
}
