package dev.highlander.controlplane.apiserver.streams;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.http.Exchange;
import dev.highlander.controlplane.apiserver.http.HttpLimits;
import dev.highlander.controlplane.apiserver.http.HttpServer;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.request.Query;
import dev.highlander.controlplane.apiserver.status.StatusException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests each WebSocket subprotocol message by message. */
class CommandProtocolsTest {
    private final EchoingNode node = new EchoingNode();
    private final HttpClient client = HttpClient.newHttpClient();
    private HttpServer server;

    @BeforeEach
    void start() throws IOException {
        ObjectNode pod = (ObjectNode) Json.mapper().readTree("""
                {"metadata": {"name": "web", "namespace": "default"},
                 "spec": {"nodeName": "node-a", "containers": [{"name": "main"}]}}""");
        PodCommands commands = new PodCommands(node);
        PodPorts ports = new PodPorts(node);
        server = HttpServer.start(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), null,
                HttpLimits.defaults(), exchange -> answer(exchange, pod, commands, ports));
    }

    private static void answer(Exchange exchange, ObjectNode pod, PodCommands commands, PodPorts ports)
            throws IOException {
        try {
            if (exchange.rawPath().equals("/exec")) {
                commands.exec(pod, Query.parse(exchange.rawQuery()), exchange);
            } else if (exchange.rawPath().equals("/log")) {
                try (LogSocket socket = LogSocket.accept(exchange)) {
                    PodLogs.copy(new ByteArrayInputStream("line".getBytes(UTF_8)), true, exchange, socket);
                }
            } else {
                ports.forward(pod, Query.parse(exchange.rawQuery()), exchange);
            }
        } catch (StatusException e) {
            exchange.respond(e.status().code(), Map.of(), e.status().message().getBytes(UTF_8));
        }
    }

    @AfterEach
    void close() {
        client.shutdownNow();
        server.close();
    }

    /** Records messages until the server closes. */
    private static final class RecordingListener implements WebSocket.Listener {
        private final List<String> binary = Collections.synchronizedList(new ArrayList<>());
        private final List<String> text = Collections.synchronizedList(new ArrayList<>());
        private final CompletableFuture<Integer> closed = new CompletableFuture<>();

        @Override
        public @Nullable CompletionStage<?> onBinary(WebSocket socket, ByteBuffer data, boolean last) {
            binary.add(UTF_8.decode(data).toString());
            socket.request(1);
            return null;
        }

        @Override
        public @Nullable CompletionStage<?> onText(WebSocket socket, CharSequence data, boolean last) {
            text.add(data.toString());
            socket.request(1);
            return null;
        }

        @Override
        public @Nullable CompletionStage<?> onClose(WebSocket socket, int code, String reason) {
            closed.complete(code);
            return null;
        }

        /** All data received on a channel. */
        private String on(int channel) {
            StringBuilder all = new StringBuilder();
            binary.stream().filter(message -> message.charAt(0) == channel)
                    .forEach(message -> all.append(message.substring(1)));
            text.stream().filter(message -> message.charAt(0) == '0' + channel)
                    .forEach(
                            message -> all.append(new String(Base64.getDecoder().decode(message.substring(1)), UTF_8)));
            return all.toString();
        }
    }

    private WebSocket open(String path, RecordingListener notes, String protocol) {
        WebSocket.Builder builder = client.newWebSocketBuilder();
        if (!protocol.isEmpty()) {
            builder.subprotocols(protocol);
        }
        return builder.buildAsync(URI.create("ws://localhost:" + server.port() + path), notes).join();
    }

    private static ByteBuffer message(int channel, String text) {
        return ByteBuffer.wrap(((char) channel + text).getBytes(UTF_8));
    }

    @Test
    void theNewestProtocolEndsInputApart() throws Exception {
        RecordingListener notes = new RecordingListener();
        WebSocket socket = open("/exec?command=3&stdin=true&stdout=true&stderr=true", notes, "v5.channel.k8s.io");
        socket.sendBinary(message(4, "{\"Width\":9,\"Height\":7}"), true).join();
        socket.sendBinary(message(0, "abc"), true).join();
        socket.sendBinary(ByteBuffer.wrap(new byte[]{(byte) 255, 0}), true).join();
        assertThat(notes.closed.get(60, TimeUnit.SECONDS)).isEqualTo(1000);
        assertThat(notes.on(1)).isEqualTo("ABC");
        assertThat(notes.on(2)).isEqualTo("9x7 over");
        assertThat(notes.on(3)).contains("\"reason\":\"NonZeroExitCode\"",
                "\"causes\":[{\"reason\":\"ExitCode\",\"message\":\"3\"}]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"v4.channel.k8s.io", "v4.base64.channel.k8s.io"})
    void olderProtocolReportsSuccessAsStatus(String protocol) throws Exception {
        RecordingListener notes = new RecordingListener();
        open("/exec?command=0&stdout=true&stderr=true", notes, protocol);
        notes.closed.get(60, TimeUnit.SECONDS);
        assertThat(notes.on(2)).isEqualTo("over");
        assertThat(notes.on(3)).isEqualTo("{\"metadata\":{},\"status\":\"Success\"}");
        assertThat(notes.text.isEmpty()).isEqualTo(!protocol.contains("base64"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "channel.k8s.io", "base64.channel.k8s.io"})
    void theOldestTellFailuresInWords(String protocol) throws Exception {
        RecordingListener notes = new RecordingListener();
        open("/exec?command=5&stderr=true", notes, protocol);
        notes.closed.get(60, TimeUnit.SECONDS);
        assertThat(notes.on(3)).isEqualTo("command terminated with non-zero exit code: exit status 5");
    }

    @Test
    void aTextClientSendsBase64() throws Exception {
        RecordingListener notes = new RecordingListener();
        WebSocket socket = open("/exec?command=0&stdin=true&stdout=true", notes, "base64.channel.k8s.io");
        socket.sendText("0" + Base64.getEncoder().encodeToString("abc".getBytes(UTF_8)), true).join();
        await().until(() -> notes.on(1).equals("ABC"));
        socket.abort();
        assertThat(node.abandoned.get(60, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void rejectsExecWithUnknownProtocolOrNoStream() {
        assertThatThrownBy(() -> open("/exec?command=0&stdout=true", new RecordingListener(), "v9.channel.k8s.io"))
                .isInstanceOf(CompletionException.class).hasStackTraceContaining("400");
        assertThatThrownBy(() -> open("/exec?command=0", new RecordingListener(), "v5.channel.k8s.io"))
                .isInstanceOf(CompletionException.class).hasStackTraceContaining("400");
    }

    @Test
    void portsShareASocketByChannels() throws Exception {
        RecordingListener notes = new RecordingListener();
        WebSocket socket = open("/portforward?ports=80,1", notes, "v4.channel.k8s.io");
        socket.sendBinary(message(0, "get"), true).join();
        await().until(() -> notes.on(0).endsWith("GET"));
        // Both channels of a port begin with the port number in little-endian order.
        assertThat(notes.on(0)).startsWith("P\0");
        assertThat(notes.on(3)).isEqualTo("\1\0error forwarding port 1: connection refused");
        socket.abort();
    }

    @ParameterizedTest
    @ValueSource(strings = {"binary.k8s.io", "base64.binary.k8s.io"})
    void aLogComesInMessagesAfterAnEmptyOne(String protocol) throws Exception {
        RecordingListener notes = new RecordingListener();
        WebSocket socket = client.newWebSocketBuilder().subprotocols(protocol)
                .buildAsync(URI.create("ws://localhost:" + server.port() + "/log"), notes).get();
        assertThat(socket.getSubprotocol()).isEqualTo(protocol);
        assertThat(notes.closed.get()).isEqualTo(1000);
        boolean base64 = protocol.startsWith("base64");
        assertThat(base64 ? notes.text : notes.binary).containsExactly("", base64 ? "bGluZQ==" : "line");
    }
}
