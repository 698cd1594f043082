package dev.highlander.compatibility;

import static dev.highlander.testsupport.Waits.eventuallyIgnoringExceptions;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.testsupport.ChildProcesses;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** {@code highlander up} in a separate JVM, accessed only through its kubeconfig. */
public final class RunningCluster implements AutoCloseable {
    private static final Duration BOUND = Duration.ofMinutes(1);
    private static final Pattern KUBECONFIG = Pattern.compile("kubeconfig +(\\S+)");
    private static final String NO_WORKLOADS = "cluster: {name: compatibility}\nstorageType: memory\nworkloads: {}\n";

    private final AtomicInteger namespaces = new AtomicInteger();
    private final Process process;
    private final Path log;
    private final Path kubeconfig;
    private final KubernetesClient client;

    private RunningCluster(Process process, Path log) {
        this.process = process;
        this.log = log;
        await("start").atMost(BOUND).until(() -> said().contains("Ctrl-C stops everything") || !process.isAlive());
        Matcher announced = KUBECONFIG.matcher(said());
        assertThat(announced.find()).as("%s", said()).isTrue();
        kubeconfig = Path.of(announced.group(1));
        client = client(null);
    }

    /**
     * Starts the cluster on free ports.
     *
     * @param folder the directory for its configuration and log
     */
    static RunningCluster start(Path folder) throws IOException {
        Path configuration = Files.writeString(folder.resolve("highlander.yaml"), NO_WORKLOADS);
        Path log = folder.resolve("highlander.log");
        List<String> command = List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "--sun-misc-unsafe-memory-access=allow",
                "--enable-native-access=ALL-UNNAMED", "-cp", System.getProperty("java.class.path"),
                "dev.highlander.app.Main", "up", "--ephemeral", "--config", configuration.toString(), "--port", "0",
                "--api-port", "0", "--runtime", "process");
        return new RunningCluster(ChildProcesses.start(new ProcessBuilder(command).redirectErrorStream(true)
                .redirectInput(Path.of("/dev/null").toFile()).redirectOutput(log.toFile())), log);
    }

    private String said() {
        try {
            return Files.readString(log);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The administrator's kubeconfig. */
    public Path kubeconfig() {
        return kubeconfig;
    }

    /** An administrator's client; closed with the cluster. */
    public KubernetesClient client() {
        return client;
    }

    /**
     * Creates another client, which the caller closes.
     *
     * @param namespace its default namespace; null for {@code default}
     */
    public KubernetesClient client(@Nullable String namespace) {
        Config config = Config.fromKubeconfig(kubeconfig.toFile());
        if (namespace != null) {
            config.setNamespace(namespace);
        }
        return new KubernetesClientBuilder().withConfig(config).build();
    }

    /** A name that no test has had yet. */
    public String name(String prefix) {
        return prefix + "-" + namespaces.incrementAndGet();
    }

    /** A new namespace, in which pods can run. */
    public String namespace(String prefix) {
        String name = name(prefix);
        client.resource(new NamespaceBuilder().withNewMetadata().withName(name).endMetadata().build()).create();
        eventuallyIgnoringExceptions(
                () -> assertThat(client.serviceAccounts().inNamespace(name).withName("default").get()).isNotNull());
        return name;
    }

    @Override
    public void close() {
        client.close();
        process.destroy();
        try {
            if (!process.waitFor(BOUND.toSeconds(), TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }
}
