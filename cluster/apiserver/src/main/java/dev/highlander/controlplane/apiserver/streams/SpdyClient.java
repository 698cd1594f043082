package dev.highlander.controlplane.apiserver.streams;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.http.Exchange;
import dev.highlander.controlplane.apiserver.http.spdy.SpdySession;
import dev.highlander.controlplane.apiserver.http.spdy.SpdyStream;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.streams.NodeStreams.Wanted;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection to an exec or attach client that uses SPDY. Stdin, stdout, stderr, the result and resize events each
 * have a stream.
 */
final class SpdyClient implements CommandClient {
    /**
     * The supported protocols, newest first. Version 3 adds terminal resizing, and version 4 reports the result as a
     * {@code Status}.
     */
    static final List<String> PROTOCOLS = List.of("v4.channel.k8s.io", "v3.channel.k8s.io", "v2.channel.k8s.io",
            "channel.k8s.io");

    private static final Logger LOG = LoggerFactory.getLogger(SpdyClient.class);
    private static final String STRUCTURED = "v4.channel.k8s.io";
    private static final List<String> SIZED = List.of("v4.channel.k8s.io", "v3.channel.k8s.io");
    /** How long a client may take to open the streams that it has announced. */
    private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(30);
    private static final int BUFFER = 32 << 10;

    private final SpdySession session;
    private final String protocol;
    private final Map<String, CompletableFuture<SpdyStream>> streams = new ConcurrentHashMap<>();

    private SpdyClient(Exchange exchange, String protocol, Wanted wanted) throws IOException {
        this.protocol = protocol;
        List<String> expected = new ArrayList<>(List.of("error"));
        if (wanted.input()) {
            expected.add("stdin");
        }
        if (wanted.output()) {
            expected.add("stdout");
        }
        if (wanted.error()) {
            expected.add("stderr");
        }
        if (wanted.terminal() && SIZED.contains(protocol)) {
            expected.add("resize");
        }
        expected.forEach(name -> streams.put(name, new CompletableFuture<>()));
        this.session = SpdySession.start(exchange.change(Upgrades.SPDY, Map.of(Upgrades.VERSION, protocol)),
                this::opened);
    }

    /**
     * Upgrades the connection and waits for the client to open its streams.
     *
     * @throws IOException on timeout
     */
    static SpdyClient accept(Exchange exchange, String protocol, Wanted wanted)
            throws IOException, InterruptedException {
        SpdyClient client = new SpdyClient(exchange, protocol, wanted);
        try {
            CompletableFuture.allOf(client.streams.values().toArray(CompletableFuture<?>[]::new))
                    .get(OPEN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            return client;
        } catch (TimeoutException | ExecutionException e) {
            client.close();
            throw new IOException("the client did not open its streams within " + OPEN_TIMEOUT.toSeconds() + " s", e);
        }
    }

    private void opened(SpdyStream stream) {
        CompletableFuture<SpdyStream> place = streams.get(stream.headers().getOrDefault("streamtype", ""));
        if (place == null || !place.complete(stream)) {
            stream.close();
        }
    }

    @Override
    public void listen(Listener listener) throws IOException, InterruptedException {
        if (streams.containsKey("resize")) {
            Thread.ofVirtual().name("spdy-sizes").start(() -> followSize(listener));
        }
        if (streams.containsKey("stdin")) {
            InputStream input = stream("stdin").input();
            byte[] buffer = new byte[BUFFER];
            for (int count = input.read(buffer); count >= 0; count = input.read(buffer)) {
                listener.input(buffer, 0, count);
            }
            listener.inputEnds();
        }
        session.awaitEnd();
    }

    private void followSize(Listener listener) {
        try (BufferedReader sizes = new BufferedReader(
                new InputStreamReader(stream("resize").input(), StandardCharsets.UTF_8))) {
            for (String size = sizes.readLine(); size != null; size = sizes.readLine()) {
                TerminalSize.forward(size.getBytes(StandardCharsets.UTF_8), listener);
            }
        } catch (IOException e) {
            LOG.debug("event=terminal-size-not-followed", e);
        }
    }

    @Override
    public OutputStream output() {
        return streams.containsKey("stdout") ? stream("stdout").output() : OutputStream.nullOutputStream();
    }

    @Override
    public OutputStream error() {
        return streams.containsKey("stderr") ? stream("stderr").output() : OutputStream.nullOutputStream();
    }

    @Override
    public void showLife() throws IOException {
        session.ping();
    }

    @Override
    public void sendStatus(ObjectNode status) throws IOException {
        output().close();
        error().close();
        try (OutputStream outcome = stream("error").output()) {
            if (protocol.equals(STRUCTURED)) {
                outcome.write(Json.bytes(status));
            } else if (!status.path("status").asText().equals("Success")) {
                outcome.write(status.path("message").asText().getBytes(StandardCharsets.UTF_8));
            }
        }
    }

    @Override
    public void close() {
        session.close();
    }

    private SpdyStream stream(String name) {
        CompletableFuture<SpdyStream> stream = streams.get(name);
        if (stream == null) {
            throw new IllegalStateException("the client did not request a stream of type " + name);
        }
        return stream.join();
    }
}
