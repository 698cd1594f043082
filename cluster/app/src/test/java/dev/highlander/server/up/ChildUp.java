package dev.highlander.server.up;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.highlander.testsupport.ChildProcesses;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** {@code highlander up} in a child JVM, on free ports. */
public final class ChildUp implements AutoCloseable {
    /** Generous, for busy machines. */
    public static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final Pattern CONSOLE = Pattern.compile("console +(http://127\\.0\\.0\\.1:\\d+/)");
    private static final Pattern KUBECONFIG = Pattern.compile("kubeconfig +(\\S+)");

    private final Process process;
    private final Path log;

    private ChildUp(Process process, Path log) {
        this.process = process;
        this.log = log;
    }

    /**
     * Starts the process.
     *
     * @param log receives its stdout and stderr
     * @param environment additional variables
     * @param options JVM options
     * @param arguments the arguments of {@code up}, except ports
     */
    public static ChildUp start(Path log, Map<String, String> environment, List<String> options, String... arguments)
            throws IOException {
        return start(List.of(), log, environment, options, arguments);
    }

    /** The same behind a command that replaces itself with Java, such as {@code unshare}. */
    public static ChildUp start(List<String> wrapper, Path log, Map<String, String> environment, List<String> options,
            String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1", "-Xshare:auto", "--sun-misc-unsafe-memory-access=allow",
                "--enable-native-access=ALL-UNNAMED",
                "-Dhighlander.home=" + home(), "-cp", System.getProperty("java.class.path")));
        command.addAll(0, wrapper);
        command.addAll(options);
        command.addAll(List.of("dev.highlander.app.Main", "up", "--port", "0", "--runtime",
                "process", "--service-cluster-ip-range", TestServices.RANGE.toString()));
        command.addAll(List.of(arguments));
        if (!command.contains("--api-port")) {
            command.addAll(List.of("--api-port", "0"));
        }
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true)
                .redirectInput(Path.of("/dev/null").toFile())
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        builder.environment().putAll(environment);
        return new ChildUp(ChildProcesses.start(builder), log);
    }

    /** The repository root. */
    static Path home() {
        Path here = Path.of("").toAbsolutePath();
        return Files.exists(here.resolve("examples/quickstart.yaml")) ? here : here.resolve("../..").normalize();
    }

    /** Its output so far. */
    public String said() {
        try {
            return Files.readString(log, StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits for the banner. */
    public ChildUp awaitAnnounced() {
        await().atMost(TIMEOUT).until(() -> said().contains("Ctrl-C stops everything") || !process.isAlive());
        assertThat(process.isAlive()).as("%s", said()).isTrue();
        return this;
    }

    long pid() {
        return process.pid();
    }

    private String found(Pattern pattern) {
        Matcher newest = pattern.matcher(said());
        String value = "";
        while (newest.find()) {
            value = newest.group(1);
        }
        assertThat(value).as("%s", said()).isNotEmpty();
        return value;
    }

    Path kubeconfig() {
        return Path.of(found(KUBECONFIG));
    }

    URI console() {
        return URI.create(found(CONSOLE));
    }

    /** A client that uses the written kubeconfig. */
    KubernetesClient client() {
        return new KubernetesClientBuilder().withConfig(Config.fromKubeconfig(kubeconfig().toFile())).build();
    }

    /** Fetches a console page. */
    String page(String path) throws IOException, InterruptedException {
        try (HttpClient client = HttpClient.newHttpClient()) {
            return client.send(HttpRequest.newBuilder(console().resolve(path)).build(),
                    HttpResponse.BodyHandlers.ofString()).body();
        }
    }

    JsonNode json(String path) {
        try {
            return new ObjectMapper().readTree(page(path));
        } catch (IOException e) {
            return new ObjectMapper().missingNode();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new ObjectMapper().missingNode();
        }
    }

    /** Sends SIGKILL. */
    void kill() throws InterruptedException {
        process.destroyForcibly();
        assertThat(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    }

    /** Sends SIGTERM and waits for the exit. */
    void terminate() throws InterruptedException {
        process.destroy();
        awaitExit();
    }

    /** Returns the exit code. */
    public int awaitExit() throws InterruptedException {
        assertThat(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).as("%s", said()).isTrue();
        return process.exitValue();
    }

    @Override
    public void close() {
        if (process.isAlive()) {
            process.destroy();
            try {
                if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                    process.destroyForcibly();
                }
            } catch (InterruptedException e) {
                process.destroyForcibly();
                Thread.currentThread().interrupt();
            }
        }
    }
}
