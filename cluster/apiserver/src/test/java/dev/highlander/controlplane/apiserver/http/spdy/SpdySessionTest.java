package dev.highlander.controlplane.apiserver.http.spdy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.controlplane.apiserver.http.SocketDuplex;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests SPDY frame by frame. The kubectl tests cover real clients. */
class SpdySessionTest {
    private final HeaderBlock headers = new HeaderBlock();
    private final BlockingQueue<SpdyStream> opened = new LinkedBlockingQueue<>();
    private Socket client;
    private DataInputStream answers;
    private SpdySession session;

    @BeforeEach
    void connect() throws IOException {
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            client = new Socket(InetAddress.getLoopbackAddress(), listener.getLocalPort());
            session = SpdySession.start(new SocketDuplex(listener.accept()), opened::add);
        }
        answers = new DataInputStream(client.getInputStream());
    }

    @AfterEach
    void close() throws IOException {
        client.close();
        session.close();
    }

    private void send(Frame frame) throws IOException {
        client.getOutputStream().write(frame.bytes());
    }

    private void open(int number, int flags, Map<String, String> said) throws IOException {
        byte[] packed = headers.write(said);
        send(Frame.control(Frame.SYN_STREAM, flags,
                ByteBuffer.allocate(10 + packed.length).putInt(number).putInt(0).putShort((short) 0).put(packed)
                        .array()));
    }

    private Frame answer() throws IOException {
        return Objects.requireNonNull(Frame.read(answers));
    }

    private SpdyStream stream() throws InterruptedException {
        return Objects.requireNonNull(opened.poll(60, TimeUnit.SECONDS));
    }

    @Test
    void aStreamHasHeadersAndCarriesBytesBothWaysUntilEitherSideEnds() throws Exception {
        open(1, 0, Map.of("streamtype", "data", "port", "80"));
        Frame reply = answer();
        assertThat(reply.type()).isEqualTo(Frame.SYN_REPLY);
        assertThat(headers.read(reply.payload(), 4)).isEmpty();
        SpdyStream stream = stream();
        assertThat(stream.headers()).isEqualTo(Map.of("streamtype", "data", "port", "80"));

        send(new Frame(Frame.DATA, 1, 0, "ask".getBytes(UTF_8)));
        send(new Frame(Frame.DATA, 1, Frame.FIN, "ing".getBytes(UTF_8)));
        assertThat(stream.input().readAllBytes()).asString(UTF_8).isEqualTo("asking");
        try (OutputStream output = stream.output()) {
            output.write("answer".getBytes(UTF_8));
        }
        Frame data = answer();
        assertThat(data.stream()).isEqualTo(1);
        assertThat(data.payload()).asString(UTF_8).isEqualTo("answer");
        assertThat(answer().last()).isTrue();
    }

    @Test
    void headersOfLaterStreamsBuildOnThoseBefore() throws Exception {
        for (int number = 1; number < 9; number += 2) {
            open(number, Frame.FIN, Map.of("streamtype", "error", "requestid", Integer.toString(number)));
            assertThat(stream().headers()).containsEntry("requestid", Integer.toString(number));
        }
    }

    @Test
    void pingsAreAnsweredWhileAStreamIsNotRead() throws Exception {
        open(1, 0, Map.of());
        answer();
        send(new Frame(Frame.DATA, 1, 0, new byte[500_000]));
        send(Frame.control(Frame.PING, 7));
        assertThat(answer()).matches(pong -> pong.type() == Frame.PING && pong.number() == 7);
    }

    @Test
    void nonSpdyInputClosesTheConnection() throws Exception {
        open(1, 0, Map.of());
        SpdyStream stream = stream();
        client.getOutputStream().write("GET / HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(UTF_8));
        session.awaitEnd();
        assertThat(stream.input().read()).isEqualTo(-1);
    }

    @Test
    void aClosedSessionSaysFarewell() throws Exception {
        Thread closing = Thread.ofVirtual().start(session::close);
        assertThat(answer().type()).isEqualTo(Frame.GOAWAY);
        try {
            client.shutdownOutput();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        closing.join();
    }
}
