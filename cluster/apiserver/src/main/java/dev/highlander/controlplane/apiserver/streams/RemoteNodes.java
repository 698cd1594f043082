package dev.highlander.controlplane.apiserver.streams;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.apiserver.http.Duplex;
import dev.highlander.controlplane.apiserver.http.MessageDuplex;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocketHandshakeException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;

/** The client for the kubelet API ({@link NodeDoor}) of nodes on other machines. Thread-safe. */
public final class RemoteNodes implements NodeStreams, AutoCloseable {
    private static final Duration CONNECT = Duration.ofSeconds(10);
    /** Until the headers arrive. An open connection to a machine that is cut off would otherwise hang for minutes. */
    private static final Duration RESPONSE = Duration.ofSeconds(30);
    private static final int REFUSED = 409;
    private static final int OK = 200;

    private final Function<String, Optional<URI>> doors;
    private final HttpClient client;

    /**
     * Creates a client.
     *
     * @param doors maps a node's name to its URL, such as {@code https://10.0.0.7:10250}, or to empty if it is unknown
     * @param identity trusts the nodes' CA and presents the API server's client certificate
     */
    public RemoteNodes(Function<String, Optional<URI>> doors, SSLContext identity) {
        this.doors = doors;
        this.client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(CONNECT)
                .sslContext(identity)
                .executor(Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("node-door-", 0).factory()))
                .build();
    }

    /** Aborts all requests in flight. */
    @Override
    public void close() {
        client.shutdownNow();
    }

    @Override
    public InputStream log(String node, LogRequest request) throws IOException {
        StringBuilder query = new StringBuilder("?follow=").append(request.follow()).append("&previous=")
                .append(request.previous()).append("&timestamps=").append(request.timestamps());
        if (request.sinceTime() != null) {
            query.append("&sinceTime=").append(request.sinceTime());
        }
        if (request.since() != null) {
            query.append("&sinceSeconds=").append(request.since().toSeconds());
        }
        if (request.tailLines() >= 0) {
            query.append("&tailLines=").append(request.tailLines());
        }
        if (request.limitBytes() >= 0) {
            query.append("&limitBytes=").append(request.limitBytes());
        }
        URI uri = door(node, "/containerLogs/", List.of(request.namespace(), request.pod(), request.container()),
                query.toString());
        return logBody(ask(HttpRequest.newBuilder(uri).build()));
    }

    @Override
    public InputStream logArchive(String node, String namespace, String workload, Map<String, String> query)
            throws IOException {
        String parameters = query.entrySet().stream().map(each -> encode(each.getKey()) + "=" + encode(each.getValue()))
                .collect(Collectors.joining("&", "?", ""));
        HttpResponse<InputStream> answer = ask(
                HttpRequest.newBuilder(door(node, "/logArchive/", List.of(namespace, workload), parameters)).build());
        return logBody(answer);
    }

    private static InputStream logBody(HttpResponse<InputStream> answer) throws IOException {
        if (answer.statusCode() != OK) {
            answer.body().close();
            String reason = reason(answer.headers());
            throw answer.statusCode() == REFUSED ? new NoSuchLogException(reason) : new IOException(reason);
        }
        return answer.body();
    }

    private HttpResponse<InputStream> ask(HttpRequest request) throws IOException {
        Future<HttpResponse<InputStream>> response = client.sendAsync(request,
                HttpResponse.BodyHandlers.ofInputStream());
        try {
            return response.get(RESPONSE.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw unreachable(request.uri(), requireNonNullElse(e.getCause(), e));
        } catch (TimeoutException e) {
            throw unreachable(request.uri(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw (IOException) new InterruptedIOException("interrupted while asking a node").initCause(e);
        } finally {
            if (!response.isDone()) {
                response.cancel(true);
            }
        }
    }

    /** The JDK's exceptions for a refused connection and a timeout have no message. */
    private static IOException unreachable(URI uri, Throwable cause) {
        return new IOException("cannot reach the node at " + uri.getAuthority() + ": "
                + requireNonNullElse(cause.getMessage(), "no response"), cause);
    }

    @Override
    public Session exec(String node, Target target, List<String> command, Wanted wanted) throws IOException {
        StringBuilder query = new StringBuilder(query(wanted));
        command.forEach(word -> query.append("&command=").append(encode(word)));
        return new RemoteSession(open(door(node, "/exec/", words(target), query.toString()),
                String.valueOf(ChannelProtocol.V5.agreed())));
    }

    @Override
    public Session attach(String node, Target target, Wanted wanted) throws IOException {
        return new RemoteSession(open(door(node, "/attach/", words(target), query(wanted)),
                String.valueOf(ChannelProtocol.V5.agreed())));
    }

    /** A POST, which the HTTP client never repeats. */
    @Override
    public long signal(String node, Target target, String signal) throws IOException {
        HttpResponse<InputStream> answer = ask(
                HttpRequest.newBuilder(door(node, "/signal/", words(target), "?signal=" + encode(signal)))
                        .POST(HttpRequest.BodyPublishers.noBody()).build());
        try (InputStream body = answer.body()) {
            return switch (answer.statusCode()) {
                case OK -> Long.parseLong(new String(body.readAllBytes(), StandardCharsets.UTF_8));
                case REFUSED -> throw new NotRunningException(reason(answer.headers()));
                case HttpURLConnection.HTTP_NOT_FOUND ->
                    throw new NotRunningException("signals need version 0.10.0 there; upgrade that server");
                default -> throw new IOException(reason(answer.headers()));
            };
        }
    }

    @Override
    public Duplex connect(String node, String namespace, String pod, int port) throws IOException {
        return new MessageDuplex(open(door(node, "/portForward/", List.of(namespace, pod), "?port=" + port),
                NodeDoor.PORT_PROTOCOL), true);
    }

    @Override
    public List<Usage> usage(String node) throws IOException {
        HttpResponse<InputStream> answer = ask(
                HttpRequest.newBuilder(door(node, "/usage", List.of(), "")).timeout(CONNECT).build());
        try (InputStream body = answer.body()) {
            if (answer.statusCode() != OK) {
                throw new IOException(reason(answer.headers()));
            }
            return UsageDocument.read(body.readAllBytes());
        }
    }

    @Override
    public boolean tellsUsage() {
        return true;
    }

    private ClientSocket open(URI uri, String protocol) throws IOException {
        ClientSocket socket = new ClientSocket();
        try {
            var _ = client.newWebSocketBuilder().subprotocols(protocol).connectTimeout(CONNECT)
                    .buildAsync(URI.create(uri.toString().replaceFirst("^http", "ws")), socket).join();
            return socket;
        } catch (CompletionException e) {
            if (e.getCause() instanceof WebSocketHandshakeException refused) {
                String reason = reason(refused.getResponse().headers());
                throw refused.getResponse().statusCode() == REFUSED
                        ? new NotRunningException(reason)
                        : new IOException(reason);
            }
            throw unreachable(uri, requireNonNullElse(e.getCause(), e));
        }
    }

    private URI door(String node, String path, List<String> parts, String query) throws IOException {
        URI door = doors.apply(node).orElseThrow(
                () -> new IOException("no address is known for node " + node + "; start it with --address"));
        return URI.create(door + path + String.join("/", parts.stream().map(RemoteNodes::encode).toList()) + query);
    }

    private static List<String> words(Target target) {
        return List.of(target.namespace(), target.pod(), target.container());
    }

    private static String query(Wanted wanted) {
        return "?input=" + wanted.input() + "&output=" + wanted.output() + "&error=" + wanted.error() + "&tty="
                + wanted.terminal();
    }

    private static String encode(String word) {
        return URLEncoder.encode(word, StandardCharsets.UTF_8).replace("+", "%20");
    }

    private static String reason(HttpHeaders headers) {
        return URLDecoder.decode(headers.firstValue(NodeDoor.REASON).orElse("the node rejected the request"),
                StandardCharsets.UTF_8);
    }
}
