package dev.highlander.controlplane.apiserver.streams;

import dev.highlander.controlplane.apiserver.http.Exchange;
import dev.highlander.controlplane.apiserver.http.Handler;
import dev.highlander.controlplane.apiserver.http.MessageDuplex;
import dev.highlander.controlplane.apiserver.identity.Authenticator;
import dev.highlander.controlplane.apiserver.identity.User;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.request.Query;
import dev.highlander.controlplane.apiserver.status.StatusException;
import dev.highlander.controlplane.apiserver.streams.NodeStreams.LogRequest;
import dev.highlander.controlplane.apiserver.streams.NodeStreams.NoSuchLogException;
import dev.highlander.controlplane.apiserver.streams.NodeStreams.NotRunningException;
import dev.highlander.controlplane.apiserver.streams.NodeStreams.Session;
import dev.highlander.controlplane.apiserver.streams.NodeStreams.Target;
import dev.highlander.controlplane.apiserver.streams.NodeStreams.Wanted;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * A node's kubelet API. It exposes {@link NodeStreams} over HTTP, at the kubelet's paths, to API servers on other
 * machines. {@link RemoteNodes} is its client.
 *
 * <p>Serve it with an {@link dev.highlander.controlplane.apiserver.http.HttpServer} that requests client certificates,
 * which are the only means of authentication.
 */
public final class NodeDoor implements Handler {
    /**
     * The response header with the percent-encoded error message. A WebSocket client cannot read the body of a failed
     * handshake.
     */
    static final String REASON = "Highlander-Reason";
    /**
     * The subprotocol for a forwarded port. Messages carry raw bytes, and an empty message half-closes the connection.
     */
    static final String PORT_PROTOCOL = "port.highlander.plexobject.io";

    private static final int REFUSED = 409;

    private final String node;
    private final NodeStreams streams;
    private final Predicate<User> allowed;
    private final Authenticator authenticator = new Authenticator(Authenticator.Tokens.NONE);

    /**
     * Creates the handler.
     *
     * @param node the node's name
     * @param streams in-process access to the node's pods
     * @param allowed authorizes the user of a client certificate; should accept only API servers
     */
    public NodeDoor(String node, NodeStreams streams, Predicate<User> allowed) {
        this.node = node;
        this.streams = streams;
        this.allowed = allowed;
    }

    @Override
    public void handle(Exchange exchange) throws IOException {
        if (exchange.rawPath().equals("/healthz")) {
            answer(exchange, 200, "ok");
            return;
        }
        try {
            User user = authenticator.authenticate(exchange);
            if (!allowed.test(user)) {
                answer(exchange, user.isIn(User.AUTHENTICATED) ? 403 : 401, user.name() + " may not use this node");
                return;
            }
            List<String> path = Arrays.stream(exchange.rawPath().substring(1).split("/", -1))
                    .map(part -> URLDecoder.decode(part, StandardCharsets.UTF_8)).toList();
            serve(path, Query.parse(exchange.rawQuery()), exchange);
        } catch (NotRunningException | NoSuchLogException e) {
            answer(exchange, REFUSED, String.valueOf(e.getMessage()));
        } catch (StatusException e) {
            answer(exchange, e.status().code(), e.status().message());
        } catch (IllegalArgumentException e) {
            answer(exchange, 400, "the path is not properly percent-encoded");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw (IOException) new InterruptedIOException("interrupted while serving a stream").initCause(e);
        }
    }

    private void serve(List<String> path, Query query, Exchange exchange) throws IOException, InterruptedException {
        boolean webSocket = exchange.wantsWebSocket();
        if (path.size() == 4 && path.getFirst().equals("containerLogs")) {
            log(new Target(path.get(1), path.get(2), path.get(3)), query, exchange);
        } else if (webSocket && path.size() == 4 && List.of("exec", "attach").contains(path.getFirst())) {
            execOrAttach(path.getFirst().equals("exec"), new Target(path.get(1), path.get(2), path.get(3)), query,
                    exchange);
        } else if (webSocket && path.size() == 3 && path.getFirst().equals("portForward")) {
            var connection = streams.connect(node, path.get(1), path.get(2), PodPorts.port(query.get("port")));
            try (connection) {
                Relay.run(new MessageDuplex(exchange.upgrade(PORT_PROTOCOL), true), connection);
            }
        } else if (exchange.method().equals("POST") && path.size() == 4 && path.getFirst().equals("signal")) {
            long pid = streams.signal(node, new Target(path.get(1), path.get(2), path.get(3)), query.get("signal"));
            answer(exchange, 200, Long.toString(pid));
        } else if (path.size() == 3 && path.getFirst().equals("logArchive")) {
            exchange.body(0);
            sendLog(streams.logArchive(node, path.get(1), path.get(2), query.firstValues()), false, exchange);
        } else if (path.equals(List.of("usage"))) {
            exchange.respond(200, Map.of("Content-Type", "application/json"),
                    Json.bytes(UsageDocument.of(streams.usage(node))));
        } else {
            answer(exchange, 404, "404 page not found");
        }
    }

    private void log(Target target, Query query, Exchange exchange) throws IOException {
        LogRequest request = PodLogs.request(target.namespace(), target.pod(), target.container(), query);
        exchange.body(0);
        sendLog(streams.log(node, request), request.follow(), exchange);
    }

    private static void sendLog(InputStream log, boolean follow, Exchange exchange) throws IOException {
        try (log;
                Exchange.Stream answer = exchange.stream(200, Map.of("Content-Type", "text/plain"))) {
            PodLogs.copy(log, follow, exchange, answer);
        }
    }

    private void execOrAttach(boolean exec, Target target, Query query, Exchange exchange)
            throws IOException, InterruptedException {
        Wanted wanted = new Wanted(query.flag("input"), query.flag("output"), query.flag("error"), query.flag("tty"));
        ChannelProtocol protocol = ChannelProtocol.choose(exchange);
        try (Session session = exec
                ? streams.exec(node, target, query.all("command"), wanted)
                : streams.attach(node, target, wanted)) {
            CommandClient client = ChannelClient.accept(exchange, protocol, wanted);
            exchange.onClose(session::close);
            CommandRelay.run(session, client);
        }
    }

    private static void answer(Exchange exchange, int status, String words) throws IOException {
        exchange.respond(status, Map.of("Content-Type", "text/plain; charset=utf-8", REASON,
                URLEncoder.encode(words, StandardCharsets.UTF_8)), words.getBytes(StandardCharsets.UTF_8));
    }
}
