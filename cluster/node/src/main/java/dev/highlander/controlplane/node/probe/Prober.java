package dev.highlander.controlplane.node.probe;

import dev.highlander.controlplane.node.runtime.Attempt;
import dev.highlander.controlplane.node.runtime.ContainerRuntime;
import dev.highlander.controlplane.node.runtime.Execution;
import dev.highlander.controlplane.node.runtime.StartRefused;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ExecAction;
import io.fabric8.kubernetes.api.model.GRPCAction;
import io.fabric8.kubernetes.api.model.HTTPGetAction;
import io.fabric8.kubernetes.api.model.HTTPHeader;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.TCPSocketAction;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/** Runs exec, TCP, HTTP and gRPC probes. Thread-safe; close it to release its connections. */
public final class Prober implements AutoCloseable {
    private static final int LONGEST_BODY = 10 * 1024;
    /** Restricted headers, which the JDK's client sets itself and rejects from callers. */
    private static final Set<String> OWN_HEADERS = Set.of("host", "connection", "content-length", "expect", "upgrade");

    private final ContainerRuntime runtime;
    private final String address;
    private final String userAgent;
    private final HttpClient http;

    /**
     * Creates a prober.
     *
     * @param runtime runs exec probes
     * @param address the default host for pods without their own IP
     */
    public Prober(ContainerRuntime runtime, String address) {
        this(runtime, address, "unknown");
    }

    /** Creates a prober whose user agent has the major and minor number of a kubelet version. */
    public Prober(ContainerRuntime runtime, String address, String kubeletVersion) {
        this.userAgent = "kube-probe/" + kubeletVersion.replaceFirst("^v(\\d+\\.\\d+).*", "$1");
        this.runtime = runtime;
        this.address = address;
        this.http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1)
                .followRedirects(HttpClient.Redirect.NEVER)
                .sslContext(trustAllContext())
                .executor(Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("node-probe-http-", 0).factory()))
                .build();
    }

    @Override
    public void close() {
        http.shutdownNow();
    }

    /** Runs an exec probe, which succeeds on exit code 0 within the timeout. */
    ProbeResult exec(Attempt attempt, ExecAction action, Duration timeout) throws InterruptedException {
        return run(command -> runtime.probe(attempt, command), action, timeout);
    }

    /** The same for a hook, whose children may outlive it. */
    ProbeResult execHook(Attempt attempt, ExecAction action, Duration timeout) throws InterruptedException {
        return run(command -> runtime.exec(attempt, command), action, timeout);
    }

    private interface Starter {
        Execution start(List<String> command) throws StartRefused, IOException;
    }

    private static ProbeResult run(Starter starter, ExecAction action, Duration timeout) throws InterruptedException {
        List<String> command = action.getCommand() == null ? List.of() : action.getCommand();
        if (command.isEmpty()) {
            return ProbeResult.bad("no command was given");
        }
        try (Execution execution = starter.start(command)) {
            execution.input().close();
            CompletableFuture<String> output = CompletableFuture.supplyAsync(() -> head(execution.output()),
                    task -> Thread.ofPlatform().daemon().name("node-exec-output").start(task));
            CompletableFuture<String> error = CompletableFuture.supplyAsync(() -> head(execution.error()),
                    task -> Thread.ofPlatform().daemon().name("node-exec-error").start(task));
            OptionalInt code = execution.await(timeout);
            if (code.isEmpty()) {
                return ProbeResult.bad("command " + command + " timed out after " + timeout.toSeconds() + "s");
            }
            // A background child of the command may hold its output open for ever.
            String said = output.completeOnTimeout("", 1, TimeUnit.SECONDS).join()
                    + error.completeOnTimeout("", 1, TimeUnit.SECONDS).join();
            return new ProbeResult(code.getAsInt() == 0, said);
        } catch (IOException | StartRefused e) {
            return ProbeResult.bad(String.valueOf(e.getMessage()));
        }
    }

    /** Runs a TCP probe, which succeeds if it can connect. */
    ProbeResult tcp(Attempt attempt, Container container, TCPSocketAction action, Duration timeout) {
        String host = host(attempt, action.getHost());
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(host, port(container, action.getPort())), (int) timeout.toMillis());
            return ProbeResult.good("");
        } catch (IOException | IllegalArgumentException e) {
            return ProbeResult.bad("dial tcp " + host + ": " + e.getMessage());
        }
    }

    /** Runs an HTTP probe, which succeeds on status 200 to 399. As in Kubernetes, certificates are not verified. */
    ProbeResult http(Attempt attempt, Container container, HTTPGetAction action, Duration timeout)
            throws InterruptedException {
        try {
            HttpRequest request = request(attempt, container, action, timeout);
            HttpResponse<InputStream> response = http.send(request, HttpResponse.BodyHandlers.ofInputStream());
            try (InputStream body = response.body()) {
                int status = response.statusCode();
                String said = new String(body.readNBytes(LONGEST_BODY), StandardCharsets.UTF_8);
                return status >= 200 && status < 400
                        ? ProbeResult.good(said)
                        : ProbeResult.bad("HTTP probe failed with statuscode: " + status);
            }
        } catch (IOException | IllegalArgumentException | URISyntaxException e) {
            return ProbeResult.bad(
                    "Get \"" + action.getPath() + "\": " + (e.getMessage() == null ? e.toString() : e.getMessage()));
        }
    }

    /** Calls the gRPC health service; success is {@code SERVING}. */
    ProbeResult grpc(Attempt attempt, GRPCAction action, Duration timeout) {
        return GrpcHealthCheck.call(userAgent, host(attempt, null), action.getPort(),
                action.getService() == null ? "" : action.getService(), timeout);
    }

    /** Resolves a numeric or named container port. */
    static int port(Container container, @Nullable IntOrString port) {
        if (port == null) {
            throw new IllegalArgumentException("no port was given");
        }
        Integer number = port.getIntVal();
        if (number != null) {
            return number;
        }
        String name = port.getStrVal();
        return container.getPorts() == null
                ? Integer.parseInt(name)
                : container.getPorts().stream().filter(known -> name.equals(known.getName()))
                        .map(known -> known.getContainerPort())
                        .findFirst().orElseGet(() -> Integer.parseInt(name));
    }

    private HttpRequest request(Attempt attempt, Container container, HTTPGetAction action, Duration timeout)
            throws URISyntaxException {
        String scheme = action.getScheme() == null ? "http" : action.getScheme().toLowerCase(Locale.ROOT);
        String path = action.getPath() == null ? "/" : action.getPath();
        int query = path.indexOf('?');
        URI base = new URI(scheme, null, host(attempt, action.getHost()), port(container, action.getPort()), null, null,
                null);
        String separator = path.startsWith("/") ? "" : "/";
        URI uri = URI.create(base + separator + (query < 0 ? new URI(null, null, path, null).getRawPath() : path));
        HttpRequest.Builder request = HttpRequest.newBuilder(uri).timeout(timeout).GET();
        boolean agent = false;
        for (HTTPHeader header : action.getHttpHeaders() == null ? List.<HTTPHeader>of() : action.getHttpHeaders()) {
            if (!OWN_HEADERS.contains(header.getName().toLowerCase(Locale.ROOT))) {
                request.header(header.getName(), header.getValue() == null ? "" : header.getValue());
                agent |= header.getName().equalsIgnoreCase("user-agent");
            }
        }
        return (agent ? request : request.header("User-Agent", userAgent)).build();
    }

    private String host(Attempt attempt, @Nullable String host) {
        return host == null || host.isEmpty() ? runtime.address(attempt.pod()).orElse(address) : host;
    }

    private static String head(InputStream stream) {
        try (stream) {
            String head = new String(stream.readNBytes(LONGEST_BODY), StandardCharsets.UTF_8);
            stream.transferTo(java.io.OutputStream.nullOutputStream()); // a full pipe would block the command
            return head;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static SSLContext trustAllContext() {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new X509ExtendedTrustManager[]{new TrustAllManager()}, new SecureRandom());
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK has no TLS", e);
        }
    }

    /**
     * Trusts every server, because a probe checks health and not identity. As an extended trust manager, it also skips
     * hostname verification.
     */
    private static final class TrustAllManager extends X509ExtendedTrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
