package dev.highlander.controlplane.apiserver.remote;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.remote.RemoteClients.Trust;
import dev.highlander.controlplane.apiserver.remote.ServiceResolver.Address;
import dev.highlander.controlplane.apiserver.schema.DocumentException;
import dev.highlander.controlplane.apiserver.schema.RawDocuments;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;

/**
 * The HTTP client for admission and conversion webhooks, with persistent connections. Thread-safe.
 *
 * <p>A webhook behind a Service is called at one of its endpoints, and must present a certificate for
 * {@code NAME.NAMESPACE.svc}.
 */
public final class Reviewers implements AutoCloseable {
    private static final Pattern LOOPBACK_URL = Pattern.compile("https://127\\.0\\.0\\.1:[0-9]+(/.*)");
    private static final int HTTPS = 443;
    private static final long LONGEST = 16L << 20;
    private static final int SHOWN = 200;

    private final ServiceResolver services;
    private final RemoteClients clients = new RemoteClients(null);
    private final Map<String, JsonNode> redirectsByPath = new ConcurrentHashMap<>();

    public Reviewers(ServiceResolver services) {
        this.services = services;
    }

    /**
     * A resolved webhook address.
     *
     * @param uri the URL to call
     * @param shown the configured URL, for error messages
     * @param trust how to verify the server
     */
    private record Target(URI uri, String shown, Trust trust) {}

    /** Replaces the {@code clientConfig} of each webhook whose URL has this path, on any port of 127.0.0.1. */
    public void redirectLoopback(String path, JsonNode config) {
        redirectsByPath.put(path, config);
    }

    /**
     * Calls a webhook.
     *
     * @param config its {@code clientConfig}
     * @param review the review with its request
     * @param timeout the request timeout
     * @return the review with its response
     * @throws RemoteFailedException if the call fails, returns an error status, or does not return a JSON object
     */
    public ObjectNode ask(JsonNode config, ObjectNode review, Duration timeout) throws RemoteFailedException {
        String query = "timeout=" + timeout.toSeconds() + "s";
        Matcher loopback = LOOPBACK_URL.matcher(config.path("url").asText());
        Target target = target(loopback.matches() ? redirectsByPath.getOrDefault(loopback.group(1), config) : config,
                query);
        HttpRequest request = HttpRequest.newBuilder(target.uri).timeout(timeout)
                .header("Content-Type", "application/json").header("Accept", "application/json, */*")
                .header("User-Agent", "kube-apiserver-admission")
                .POST(HttpRequest.BodyPublishers.ofByteArray(Json.bytes(review))).build();
        HttpResponse<byte[]> response = send(request, target);
        if (response.statusCode() < 200 || response.statusCode() > 299) {
            throw new RemoteFailedException(refusal(response));
        }
        try {
            if (RawDocuments.json(response.body()) instanceof ObjectNode answer) {
                return answer;
            }
            throw new RemoteFailedException("the response is not a JSON object");
        } catch (DocumentException e) {
            throw new RemoteFailedException("couldn't get version/kind; json parse error: " + e.getMessage());
        }
    }

    private Target target(JsonNode config, String query) throws RemoteFailedException {
        String authorities = config.path("caBundle").asText("");
        JsonNode service = config.path("service");
        if (!service.isObject()) {
            String url = config.path("url").asText();
            int path = url.indexOf('/', "https://".length());
            url = path < 0 ? url : url.substring(0, path) + clean(url.substring(path));
            String whole = url + (url.indexOf('?') < 0 ? "?" : "&") + query;
            return new Target(URI.create(whole), whole, new Trust(authorities, "", false));
        }
        String name = service.path("name").asText();
        String namespace = service.path("namespace").asText();
        int port = service.path("port").asInt(HTTPS);
        String path = service.path("path").asText("");
        String rest = clean(path) + "?" + query;
        String host = name + "." + namespace + ".svc";
        String shown = "https://" + host + ":" + port + rest;
        try {
            Address address = services.find(namespace, name, port);
            return new Target(URI.create("https://" + address.authority() + rest), shown,
                    new Trust(authorities, host, false));
        } catch (RemoteFailedException e) {
            throw failed(shown, String.valueOf(e.getMessage()));
        }
    }

    /** The path as Kubernetes sends it, without empty and dot segments. Go's servers would redirect any other. */
    private static String clean(String path) {
        Deque<String> segments = new ArrayDeque<>();
        for (String segment : path.split("/", -1)) {
            if (segment.equals("..")) {
                segments.pollLast();
            } else if (!segment.isEmpty() && !segment.equals(".")) {
                segments.add(segment);
            }
        }
        return "/" + String.join("/", segments);
    }

    private HttpResponse<byte[]> send(HttpRequest request, Target target) throws RemoteFailedException {
        HttpResponse.BodyHandler<byte[]> body = HttpResponse.BodyHandlers
                .limiting(HttpResponse.BodyHandlers.ofByteArray(), LONGEST);
        try {
            try {
                return clients.get(target.trust).http().send(request, body);
            } catch (IOException e) {
                if (!wasClosedBefore(e)) {
                    throw e;
                }
                return clients.get(target.trust).http().send(request, body);
            }
        } catch (HttpTimeoutException e) {
            throw failed(target.shown, "context deadline exceeded");
        } catch (ConnectException e) {
            throw failed(target.shown, "dial tcp " + target.uri.getAuthority() + ": connect: connection refused");
        } catch (SSLException e) {
            throw failed(target.shown, "tls: failed to verify certificate: " + e.getMessage());
        } catch (IOException e) {
            throw failed(target.shown, e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw failed(target.shown, "context canceled");
        }
    }

    /**
     * Whether the server closed an idle connection just as it was reused, in which case it has not read the request.
     */
    private static boolean wasClosedBefore(IOException e) {
        return !(e instanceof HttpTimeoutException) && !(e instanceof ConnectException) && !(e instanceof SSLException)
                && String.valueOf(e.getMessage()).contains("received no bytes");
    }

    private static RemoteFailedException failed(String shown, String why) {
        return new RemoteFailedException("Post \"" + shown + "\": " + why);
    }

    /** Describes an HTTP error in client-go's wording. */
    private static String refusal(HttpResponse<byte[]> response) {
        String said = new String(response.body(), StandardCharsets.UTF_8).strip();
        String shown = said.length() > SHOWN ? said.substring(0, SHOWN) : said;
        return switch (response.statusCode()) {
            case 400 -> "the server rejected our request for an unknown reason";
            case 401 -> "the server has asked for the client to provide credentials";
            case 403 -> "forbidden: " + shown;
            case 404 -> "the server could not find the requested resource";
            case 405 -> "the server does not allow this method on the requested resource";
            case 429 -> "the server has received too many requests and has asked us to try again later";
            case 503 -> "the server is currently unable to handle the request";
            default -> response.statusCode() >= 500
                    ? "an error on the server (\"" + shown + "\") has prevented the request from succeeding"
                    : "the server responded with the status code " + response.statusCode()
                            + " but did not return more information";
        };
    }

    @Override
    public void close() {
        clients.close();
    }
}
