package dev.highlander.release;

import dev.highlander.app.Main;
import dev.highlander.testsupport.Ports;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Starts {@code up} and controllers of any version on one data directory, one config file and one API port. */
final class Cluster {
    /** The tests of other modules use other ranges, possibly at the same time. */
    static final String SERVICE_RANGE = "10.99.0.0/16";

    private final Path directory;
    private final int apiPort;

    Cluster(Path directory) throws IOException {
        this.directory = directory;
        this.apiPort = Ports.next();
    }

    Path config() {
        return directory.resolve("config.yaml");
    }

    Path data() {
        return directory.resolve("data");
    }

    Path kubeconfig() {
        return data().resolve("kubeconfig");
    }

    Child up(Build build, Object... more) throws IOException {
        return start(build, "(Ctrl-C stops everything)",
                Stream.concat(Stream.of("up", "--data-dir", data(), "--api-port", apiPort,
                        "--runtime", "process", "--service-cluster-ip-range", SERVICE_RANGE), Stream.of(more)));
    }

    Child controller(Build build, String id) throws IOException {
        return start(build, ConsoleClient.URL,
                Stream.of("controller", "--id", id, "--storage-type", "lease", "--kubeconfig", kubeconfig()));
    }

    /** Runs a command to its end, which must be a success, and returns its output. */
    String run(Build build, Object... command) throws IOException, InterruptedException {
        try (Child child = build.start(Files.createTempFile(directory, "command-", ".log"), Main.class, command)) {
            child.awaitSuccess();
            return child.output();
        }
    }

    /** The client keeps the credentials that the kubeconfig has now. */
    KubernetesClient client() {
        return new KubernetesClientBuilder().withConfig(Config.fromKubeconfig(kubeconfig().toFile())).build();
    }

    private Child start(Build build, String started, Stream<Object> command) throws IOException {
        Child child = build.start(Files.createTempFile(directory, "highlander-", ".log"), Main.class,
                Stream.concat(command, Stream.of("--port", 0, "--config", config())).toArray());
        try {
            child.awaitOutput(started);
            return child;
        } catch (RuntimeException | AssertionError e) {
            child.close();
            throw e;
        }
    }
}
