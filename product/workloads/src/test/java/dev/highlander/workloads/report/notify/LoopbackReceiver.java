package dev.highlander.workloads.report.notify;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import dev.highlander.resources.config.ConfigReader;
import dev.highlander.resources.config.ConfigSources;
import dev.highlander.resources.config.InvalidConfigException;
import dev.highlander.resources.config.NotificationConfig.MessageFormat;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/** A webhook that records its requests. Its responses repeat the URL, as error pages do. */
public final class LoopbackReceiver implements AutoCloseable {
    /** Sends the headers, and never the body. */
    public static final int HANG = 0;

    public final List<Request> requests = new CopyOnWriteArrayList<>();
    public volatile int status = 200;
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0),
            0);

    public record Request(String uri, Map<String, List<String>> headers, String body, int status) {
        public JsonNode json() {
            return new KubernetesSerialization().unmarshal(body, JsonNode.class);
        }
    }

    public LoopbackReceiver() throws IOException {
        server.createContext("/", exchange -> {
            int code = status;
            String uri = exchange.getRequestURI().toString();
            requests.add(new Request(uri, exchange.getRequestHeaders(),
                    new String(exchange.getRequestBody().readAllBytes(), UTF_8), code));
            exchange.getResponseHeaders().add("Location", "/elsewhere");
            if (code == 429) {
                exchange.getResponseHeaders().add("Retry-After", "90");
            }
            exchange.sendResponseHeaders(code == HANG ? 200 : code, 0);
            if (code != HANG) {
                exchange.getResponseBody().write(uri.getBytes(UTF_8));
                exchange.close();
            }
        });
        server.start();
    }

    /** Has one webhook of each format, named after it. The ping is for the workload {@code backup}. */
    public Sender sender(Duration timeout) throws InvalidConfigException {
        return sender(timeout, "http://console/");
    }

    /** Sends to another server's URL, with this receiver as the proxy. */
    Sender proxiedSender(String origin) throws InvalidConfigException {
        return sender(Duration.ofMinutes(1), "", origin, ProxySelector.of(server.getAddress()));
    }

    Sender sender(Duration timeout, String ownConsole) throws InvalidConfigException {
        return sender(timeout, ownConsole, "http://user:secret@127.0.0.1:" + server.getAddress().getPort(),
                HttpClient.Builder.NO_PROXY);
    }

    private Sender sender(Duration timeout, String ownConsole, String origin, ProxySelector proxy)
            throws InvalidConfigException {
        StringBuilder yaml = new StringBuilder("notifications:\n  receivers:\n");
        Map<String, String> urls = new HashMap<>();
        for (MessageFormat format : EnumSet.complementOf(EnumSet.of(MessageFormat.mail))) {
            yaml.append("    - {name: %1$s, format: %1$s, urlEnv: %1$s%2$s}\n".formatted(format,
                    format == MessageFormat.ping ? ", workloads: [backup]" : ""));
            urls.put(format.name(), origin + "/" + format + "?key=secret");
        }
        return new Sender(
                ConfigReader.read("config.yaml", yaml.toString(),
                        new ConfigSources(Optional.empty(), Map.of(), Map.of(), "host")).config(),
                ownConsole, () -> "one", urls, proxy, timeout);
    }

    public List<Request> to(String receiver) {
        return requests.stream().filter(request -> request.uri.startsWith("/" + receiver)).toList();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
