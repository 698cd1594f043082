package dev.highlander.app.controller.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.pki.CertificateAuthority;
import dev.highlander.pki.Credential;
import dev.highlander.pki.Pem;
import dev.highlander.testkit.ManualTime;
import dev.highlander.testkit.TestCluster;
import dev.highlander.tls.PemCertificates;
import dev.highlander.workloads.base.api.ClientApi;
import dev.highlander.workloads.base.api.WorkloadSettings;
import dev.highlander.workloads.base.objects.RenderIdentity;
import dev.highlander.workloads.injected.label.LabelWebhooks;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServiceWebhookTest {
    private static final String NAME = "hook.default.highlander.plexobject.io";
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final TestCluster cluster = TestCluster.start();
    private final KubernetesClient client = cluster.client();
    /** Its timers never fire: the test runs the rounds. */
    private final ManualTime time = new ManualTime(InstantSource.system().instant().minus(Duration.ofDays(40)));

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void aControllerPublishesItsCaRenewsItsCertificateAndLeaves() throws Exception {
        createPod("a");
        createPod("b");
        X509Certificate peer = authority("b");
        configure(List.of(authority("a"), peer, authority("gone")));

        try (ServiceWebhook webhook = start(Optional.empty())) {
            awaitAfterRounds(webhook, () -> serving().equals(List.of("a")));
            assertThat(bundle()).hasSize(2).contains(peer);
            X509Certificate first = handshake(webhook);

            time.stepWallClock(Duration.ofDays(31));
            webhook.round();
            assertThat(handshake(webhook).getNotAfter()).isAfter(first.getNotAfter());

            configure(List.of(peer)); // as a forced upgrade may
            awaitAfterRounds(webhook, () -> bundle().size() == 2);
        }
        assertThat(serving()).isEmpty();
    }

    @Test
    void aMountedCertificateIsReloadedAndItsBundleLeftAlone(@TempDir Path folder) throws Exception {
        createPod("a");
        CertificateAuthority issuer = CertificateAuthority.create("cert-manager", time.clock());
        configure(List.of(issuer.certificate()));
        X509Certificate first = issue(issuer, folder);

        try (ServiceWebhook webhook = start(Optional.of(folder))) {
            awaitAfterRounds(webhook, () -> !serving().isEmpty());
            assertThat(handshake(webhook)).isEqualTo(first);
            X509Certificate renewed = issue(issuer, folder);
            assertThat(handshake(webhook)).isEqualTo(renewed);
            assertThat(bundle()).containsExactly(issuer.certificate());
            await().until(() -> WebhookEndpoints.probe(LOOPBACK.getHostAddress(), webhook.port()));
        }
    }

    @Test
    void aControllerThatFailsTwoProbesInARowIsTakenOutUntilItReturns() throws IOException {
        createPod("a");
        createPod("b");
        ClientApi api = new ClientApi(client, Duration.ofMinutes(1));
        Iterator<Boolean> responses = List.of(false, true, false, false).iterator();
        WebhookEndpoints a = new WebhookEndpoints(api, "default", "a", _ -> responses.next());
        WebhookEndpoints b = new WebhookEndpoints(api, "default", "b", _ -> true);
        a.join(pods());
        b.join(pods());

        for (int round = 0; round < 3; round++) {
            a.removeSilent(pods());
        }
        assertThat(serving()).containsExactly("a", "b");
        a.removeSilent(pods());
        assertThat(serving()).containsExactly("a");
        b.join(pods());
        assertThat(serving()).containsExactly("a", "b");
    }

    @Test
    void aFrozenProcessFailsTheProbeAlthoughItsKernelAccepts() throws IOException {
        try (ServerSocket frozen = new ServerSocket(0, 1, LOOPBACK)) {
            assertThat(WebhookEndpoints.probe(LOOPBACK.getHostAddress(), frozen.getLocalPort())).isFalse();
        }
    }

    private ServiceWebhook start(Optional<Path> tlsDir) throws IOException {
        LabelWebhooks admission = new LabelWebhooks(client,
                WorkloadSettings.of(new RenderIdentity("a", "test", "default"), "default", true), (_, _) -> {
                    throw new IOException("no registry");
                });
        return new ServiceWebhook(client,
                new ServiceWebhook.Place("default", "hook", "a", "default", new InetSocketAddress(LOOPBACK, 0), tlsDir),
                admission, time, time.clock());
    }

    private static void awaitAfterRounds(ServiceWebhook webhook, Callable<Boolean> condition) {
        await().atMost(Duration.ofMinutes(1)).ignoreException(KubernetesClientException.class).until(() -> {
            webhook.round();
            return condition.call();
        });
    }

    /** Trusts what the API server would. */
    private X509Certificate handshake(ServiceWebhook webhook) throws Exception {
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, new TrustManager[]{PemCertificates.trusting(bundle())}, null);
        try (SSLSocket socket = (SSLSocket) tls.getSocketFactory().createSocket(LOOPBACK, webhook.port())) {
            socket.startHandshake();
            return (X509Certificate) socket.getSession().getPeerCertificates()[0];
        }
    }

    private X509Certificate authority(String pod) throws IOException {
        return CertificateAuthority.create(pod, time.clock()).certificate();
    }

    private static X509Certificate issue(CertificateAuthority issuer, Path folder) throws IOException {
        Credential own = issuer.server(List.of("hook.default.svc"));
        Files.writeString(folder.resolve("tls.crt"), Pem.encode(own.certificate()));
        Files.writeString(folder.resolve("tls.key"), Pem.encode(own.key(), own.certificate().getPublicKey()));
        return own.certificate();
    }

    private void configure(List<X509Certificate> bundle) {
        client.resource("""
                apiVersion: admissionregistration.k8s.io/v1
                kind: MutatingWebhookConfiguration
                metadata: {name: %s}
                webhooks:
                  - {name: pods.example.com, admissionReviewVersions: [v1], sideEffects: None,
                     clientConfig: {caBundle: %s, service: {namespace: default, name: hook}}}
                """.formatted(NAME, CaBundles.encode(bundle))).forceConflicts().serverSideApply();
    }

    private List<X509Certificate> bundle() throws IOException {
        String text = client.admissionRegistration().v1().mutatingWebhookConfigurations().withName(NAME).require()
                .getWebhooks().getFirst().getClientConfig().getCaBundle();
        return Pem.certificates(NAME, new String(Base64.getDecoder().decode(text), StandardCharsets.US_ASCII));
    }

    private void createPod(String name) {
        Pod pod = client.resource(new PodBuilder().withNewMetadata().withName(name).withNamespace("default")
                .addToLabels("highlander.plexobject.io/controls", "default").endMetadata().withNewSpec()
                .addNewContainer()
                .withName("controller").withImage("highlander").endContainer().endSpec().build()).create();
        pod.getStatus().setPodIP(LOOPBACK.getHostAddress());
        client.resource(pod).updateStatus();
    }

    private List<Pod> pods() {
        return client.pods().inNamespace("default").list().getItems();
    }

    private List<String> serving() {
        return pods().stream().filter(pod -> pod.getMetadata().getLabels().containsKey(WebhookEndpoints.SERVING))
                .map(pod -> pod.getMetadata().getName()).toList();
    }
}
