package dev.highlander.server.envtest;

import static dev.highlander.testsupport.Waits.awaitLong;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.app.cli.UserError;
import dev.highlander.pki.CertificateAuthority;
import dev.highlander.pki.Credential;
import dev.highlander.pki.Pem;
import dev.highlander.testsupport.ChildProcesses;
import dev.highlander.testsupport.Ports;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Starts the written programs with the flags and files that controller-runtime gives them. */
@Tag("long")
class EnvtestTest {
    private final List<Process> processes = new ArrayList<>();
    private final Path folder;

    EnvtestTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @AfterEach
    void stop() throws InterruptedException {
        for (Process process : processes.reversed()) {
            process.destroy();
            boolean ended = process.waitFor(60, TimeUnit.SECONDS);
            process.destroyForcibly();
            assertThat(ended).as("ends on SIGTERM").isTrue();
        }
    }

    @Test
    void withoutControllersAPodStaysAsItWasWritten() throws Exception {
        try (KubernetesClient client = start()) {
            Pod pod = (Pod) client.resource("""
                    apiVersion: v1
                    kind: Pod
                    metadata: {name: p, namespace: default}
                    spec: {serviceAccountName: absent, containers: [{name: c, image: i}]}
                    """).create();

            assertThat(pod.getSpec().getVolumes()).isEmpty();
            eventually().untilAsserted(() -> assertThat(client.services().inNamespace("default").withName("kubernetes")
                    .require().getSpec().getClusterIP()).isEqualTo("10.0.0.1"));
            assertThat(Files.readString(folder.resolve("kube-apiserver.log")))
                    .contains("--audit-log-path is not supported").doesNotContain("--etcd-servers");
        }
    }

    @Test
    void withNodesADeploymentBecomesReadyAndGoesWithItsNamespace() throws Exception {
        try (KubernetesClient client = start("--simulated-nodes", "2")) {
            client.resourceList("""
                    apiVersion: v1
                    kind: Namespace
                    metadata: {name: team}
                    ---
                    apiVersion: apps/v1
                    kind: Deployment
                    metadata: {name: web, namespace: team}
                    spec:
                      selector: {matchLabels: {a: b}}
                      template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: i}]}}
                    """).resources().forEach(resource -> resource.create());
            eventually().untilAsserted(() -> assertThat(client.apps().deployments().inNamespace("team").withName("web")
                    .require().getStatus().getReadyReplicas()).isEqualTo(1));

            client.namespaces().withName("team").delete();
            eventually().until(() -> client.namespaces().withName("team").get() == null);
        }
    }

    @Test
    void realProgramsAreNotOverwritten() throws IOException {
        Files.writeString(folder.resolve("etcd"), "another program");
        EnvtestCommand command = new EnvtestCommand();
        new CommandLine(command).parseArgs("--dir", folder.toString());

        assertThatThrownBy(command::call).isInstanceOf(UserError.class)
                .hasMessageContaining("etcd exists and was not written by highlander envtest");
        assertThat(folder.resolve("kube-apiserver")).doesNotExist();
    }

    private KubernetesClient start(String... options) throws Exception {
        List<String> arguments = new ArrayList<>(List.of("--dir", folder.resolve("it's here").toString()));
        arguments.addAll(List.of(options));
        assertThat(new CommandLine(new EnvtestCommand()).execute(arguments.toArray(String[]::new))).isZero();
        CertificateAuthority serving = CertificateAuthority.create("serving", InstantSource.system());
        CertificateAuthority clients = CertificateAuthority.create("clients", InstantSource.system());
        write("apiserver", serving.server(List.of("127.0.0.1")));
        write("sa-signer", serving.client("signer", List.of()));
        write("admin", clients.client("admin", List.of("system:masters")));
        Files.writeString(folder.resolve("serving-ca.crt"), Pem.encode(serving.certificate()));
        Files.writeString(folder.resolve("client-cert-auth-ca.crt"), Pem.encode(clients.certificate()));

        String etcd = "http://127.0.0.1:" + Ports.next();
        run("etcd", "--advertise-client-urls=" + etcd, "--data-dir=" + folder, "--listen-client-urls=" + etcd,
                "--listen-peer-urls=http://localhost:0");
        eventually().untilAsserted(() -> {
            try (InputStream health = URI.create(etcd + "/health").toURL().openStream()) {
                assertThat(health).hasContent("{\"health\":\"true\"}");
            }
        });
        int port = Ports.next();
        run("kube-apiserver", "--allow-privileged=true", "--authorization-mode=RBAC", "--bind-address=127.0.0.1",
                "--cert-dir=" + folder, "--client-ca-file=" + folder.resolve("client-cert-auth-ca.crt"),
                "--disable-admission-plugins=ServiceAccount", "--etcd-servers=" + etcd, "--secure-port=" + port,
                "--service-account-issuer=https://127.0.0.1:" + port + "/",
                "--service-account-key-file=" + folder.resolve("sa-signer.crt"),
                "--service-account-signing-key-file=" + folder.resolve("sa-signer.key"),
                "--service-cluster-ip-range=10.0.0.0/24", "--audit-log-path=-");
        ConfigBuilder config = new ConfigBuilder().withAutoConfigure(false).withMasterUrl("https://127.0.0.1:" + port)
                .withCaCertFile(folder.resolve("serving-ca.crt").toString()).withRequestRetryBackoffLimit(0);
        try (KubernetesClient anonymous = new KubernetesClientBuilder().withConfig(config.build()).build()) {
            eventually().until(() -> "ok".equals(anonymous.raw("/healthz")));
        }
        return new KubernetesClientBuilder().withConfig(config
                .withClientCertFile(folder.resolve("admin.crt").toString()).withClientKeyAlgo("EC")
                .withClientKeyFile(folder.resolve("admin.key").toString()).build()).build();
    }

    private void write(String name, Credential credential) throws IOException {
        Files.writeString(folder.resolve(name + ".crt"), Pem.encode(credential.certificate()));
        Files.writeString(folder.resolve(name + ".key"),
                Pem.encode(credential.key(), credential.certificate().getPublicKey()));
    }

    private void run(String program, String... flags) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(folder.resolve("it's here").resolve(program).toString());
        builder.command().addAll(List.of(flags));
        processes.add(ChildProcesses
                .start(builder.redirectErrorStream(true).redirectOutput(folder.resolve(program + ".log").toFile())));
    }

    private static ConditionFactory eventually() {
        return awaitLong().ignoreExceptions();
    }
}
