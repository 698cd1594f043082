package dev.highlander.reconcile.connection;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.Cluster;
import io.fabric8.kubernetes.api.model.ExecConfig;
import io.fabric8.kubernetes.client.Config;
import java.io.Console;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs a kubeconfig's credential plugin, by the protocol of {@code client.authentication.k8s.io}.
 *
 * <p>Nothing that the plugin prints is logged or quoted, since either stream may hold the token. Its standard error,
 * where it prompts for a login, is shown only to a person at a terminal.
 */
final class ExecPlugin implements Supplier<Credential> {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Duration LOGIN_TIMEOUT = Duration.ofMinutes(10);
    private static final int LARGEST_OUTPUT = 1 << 20;
    private static final String CLUSTER_EXTENSION = "client.authentication.k8s.io/exec";

    private final ExecConfig exec;
    private final Cluster cluster;
    private final Config config;
    private final String command;

    /**
     * Validates the plugin's configuration without running it.
     *
     * @param folder the kubeconfig's directory, against which a relative command is resolved
     * @param config the cluster's configuration, with absolute paths
     */
    ExecPlugin(ExecConfig exec, Path folder, Cluster cluster, Config config) {
        if (exec.getCommand() == null || exec.getApiVersion() == null) {
            throw new KubeconfigException(
                    "the kubeconfig's user has `exec` without `command` or `apiVersion`; expected both");
        }
        this.exec = exec;
        this.cluster = cluster;
        this.config = config;
        this.command = exec.getCommand().contains(File.separator)
                ? folder.resolve(exec.getCommand()).normalize().toString()
                : exec.getCommand();
    }

    // On JDK 25, unlike JDK 22 to 24, System.console() is null without a terminal.
    @SuppressWarnings("SystemConsoleNull")
    @Override
    public Credential get() {
        Console console = System.console();
        boolean terminal = console != null;
        if (!terminal && "Always".equals(exec.getInteractiveMode())) {
            throw failure("has `interactiveMode: Always`, but there is no terminal");
        }
        try {
            return read(run(terminal, terminal && !"Never".equals(exec.getInteractiveMode())));
        } catch (IOException | ExecutionException e) {
            throw failure("cannot be run: " + e.getMessage()
                    + (exec.getInstallHint() == null ? "" : "; " + exec.getInstallHint().strip()));
        } catch (InterruptedException ignored) {
            Thread.currentThread().interrupt();
            throw failure("was interrupted");
        }
    }

    private byte[] run(boolean terminal, boolean interactive)
            throws IOException, InterruptedException, ExecutionException {
        ProcessBuilder builder = new ProcessBuilder(Stream.concat(Stream.of(command), exec.getArgs().stream()).toList())
                .redirectError(terminal ? ProcessBuilder.Redirect.INHERIT : ProcessBuilder.Redirect.DISCARD)
                .redirectInput(interactive ? ProcessBuilder.Redirect.INHERIT : ProcessBuilder.Redirect.PIPE);
        exec.getEnv().forEach(variable -> builder.environment().put(variable.getName(),
                Objects.requireNonNullElse(variable.getValue(), "")));
        builder.environment().put("KUBERNETES_EXEC_INFO", info(interactive));
        Duration timeout = terminal ? LOGIN_TIMEOUT : TIMEOUT;
        Process process = builder.start();
        try {
            process.getOutputStream().close();
            FutureTask<byte[]> output = new FutureTask<>(() -> {
                try (InputStream in = process.getInputStream()) {
                    return in.readNBytes(LARGEST_OUTPUT);
                }
            });
            Thread.ofPlatform().daemon().name("credential-plugin").start(output);
            if (!process.waitFor(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
                throw new TimeoutException();
            }
            if (process.exitValue() != 0) {
                throw failure("failed with exit code " + process.exitValue()
                        + "; its output is not logged, run `kubectl version` with this kubeconfig to see it");
            }
            return output.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException ignored) {
            throw failure("did not finish within " + timeout.toSeconds() + " s");
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    private String info(boolean interactive) throws IOException {
        ObjectNode info = JSON.createObjectNode().put("kind", "ExecCredential").put("apiVersion", exec.getApiVersion());
        ObjectNode spec = info.putObject("spec").put("interactive", interactive);
        if (Boolean.TRUE.equals(exec.getProvideClusterInfo())) {
            ObjectNode described = JSON.valueToTree(cluster);
            described.retain("server", "tls-server-name", "insecure-skip-tls-verify", "certificate-authority-data",
                    "proxy-url", "disable-compression");
            if (config.getCaCertData() == null && config.getCaCertFile() != null) {
                described.put("certificate-authority-data", Files.readAllBytes(Path.of(config.getCaCertFile())));
            }
            cluster.getExtensions().stream().filter(extension -> CLUSTER_EXTENSION.equals(extension.getName()))
                    .forEach(extension -> described.set("config", JSON.valueToTree(extension.getExtension())));
            spec.set("cluster", described);
        }
        return info.toString();
    }

    private Credential read(byte[] output) {
        JsonNode answer;
        try {
            answer = JSON.readTree(output);
        } catch (IOException ignored) {
            // The parser's message quotes what it read.
            throw failure("printed something other than JSON on standard output; expected an ExecCredential");
        }
        if (!exec.getApiVersion().equals(answer.path("apiVersion").textValue())) {
            throw failure("did not print an ExecCredential of apiVersion " + exec.getApiVersion());
        }
        JsonNode status = answer.path("status");
        String token = text(status, "token");
        String certificate = text(status, "clientCertificateData");
        String key = text(status, "clientKeyData");
        if ((certificate == null) != (key == null) || (token == null && certificate == null)) {
            throw failure(
                    "printed neither status.token nor both of status.clientCertificateData and status.clientKeyData");
        }
        String expiry = text(status, "expirationTimestamp");
        try {
            return new Credential(token, certificate, key, expiry == null ? Instant.MAX : Instant.parse(expiry));
        } catch (DateTimeParseException ignored) {
            throw failure("printed a status.expirationTimestamp that is not in the form of RFC 3339");
        }
    }

    private static @Nullable String text(JsonNode status, String field) {
        String text = status.path(field).textValue();
        return text == null || text.isBlank() ? null : text.strip();
    }

    private KubeconfigException failure(String what) {
        return new KubeconfigException("the kubeconfig's credential plugin `" + command + "` " + what);
    }
}
