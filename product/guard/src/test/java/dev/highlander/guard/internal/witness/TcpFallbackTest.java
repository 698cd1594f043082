package dev.highlander.guard.internal.witness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.highlander.guard.internal.witness.Network.Question;
import dev.highlander.guard.internal.witness.Request.Kind;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.ownership.time.ManualTime;
import dev.highlander.testsupport.Ports;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Real sockets on loopback. A UDP socket that nobody reads stands for a firewall that drops datagrams. */
class TcpFallbackTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final String KEY = "key";
    private static final int LIMIT = 2;
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final ManualTime time = new ManualTime();
    private final List<AutoCloseable> opened = new ArrayList<>();
    private final List<IOException> failures = new CopyOnWriteArrayList<>();
    private final WitnessClient client = new WitnessClient();

    /** A witness whose sockets the test serves by hand. */
    private record Manual(Promises promises, DatagramSocket udp, ServerSocket tcp) {}

    TcpFallbackTest() throws IOException {}

    @AfterEach
    void close() throws Exception {
        client.close();
        for (AutoCloseable one : opened) {
            one.close();
        }
        assertThat(failures).isEmpty();
    }

    @Test
    void aHolderAndATakerReachAWitnessWithoutUdp() throws IOException {
        Witness witness = tcpOnly().self();
        Question clear = new Question(Kind.CLEAR, World.NAME, KEY, 1, 0);
        assertThat(client.ask(List.of(witness), vouch(1), TIMEOUT)).containsEntry(witness, true);
        assertThat(new UdpNetwork().ask(List.of(witness), clear, TIMEOUT)).containsEntry(witness, false);
        time.pass(World.LEASE);
        assertThat(new UdpNetwork().ask(List.of(witness), clear, TIMEOUT)).containsEntry(witness, true);
        assertThat(client.ask(List.of(witness), vouch(2), TIMEOUT)).containsEntry(witness, false);
    }

    @Test
    void aServerHasOnePortForBothProtocolsAlsoIfTheWantedOneIsTakenForTcp() throws IOException {
        int taken = open(new ServerSocket(0, 1, LOOPBACK)).getLocalPort();
        WitnessServer server = open(WitnessServer.bind(LOOPBACK, taken));
        Promises promises = promises(server.port());
        server.start(promises, failures::add);
        Socket socket = connect(promises.self());
        assertPing(socket, promises.self());
        server.close();
        assertReset(socket);
        assertThatThrownBy(() -> connect(promises.self())).isInstanceOf(ConnectException.class);
    }

    @Test
    void aWrongKeyOrAnotherProtocolEndsTheConnection() throws IOException {
        Promises promises = tcpOnly();
        byte[] wrongKey = Datagrams.request(new Question(Kind.VOUCH, World.NAME, "other", 1, 1).to(promises.self()));
        for (byte[] sent : List.of(frame(wrongKey), frame(new byte[0]), new byte[]{'G', 'E', 'T'},
                new byte[]{-1, -1})) {
            Socket socket = connect(promises.self());
            socket.getOutputStream().write(sent);
            assertReset(socket);
        }
        assertThat(promises.isVouching(World.NAME)).isFalse();
    }

    @Test
    void stalledConnectionsAreLimitedAndNeitherDisplaceNorBlockAHolder() throws IOException {
        Witness witness = tcpOnly().self();
        Socket holder = connect(witness);
        assertPing(holder, witness);
        List<Socket> stalled = new ArrayList<>();
        for (int i = 0; i <= LIMIT; i++) {
            stalled.add(connect(witness));
            stalled.getLast().getOutputStream().write(new byte[]{0, 100, 'w'});
        }
        assertReset(stalled.getFirst());
        assertPing(holder, witness);
        assertPing(connect(witness), witness);

        time.pass(TcpListener.FIRST_REQUEST_TIMEOUT);
        assertPing(holder, witness);
        assertReset(stalled.getLast());
        time.pass(TcpListener.IDLE_TIMEOUT);
        assertPing(connect(witness), witness);
        assertReset(holder);
    }

    @Test
    void aHolderWhoseConnectionWasClosedAtTheLimitConnectsAgain() throws IOException {
        Witness witness = tcpOnly().self();
        assertThat(client.ask(List.of(witness), vouch(1), TIMEOUT)).containsEntry(witness, true);
        Socket later = connect(witness);
        assertPing(later, witness);
        for (int i = 0; i < LIMIT; i++) {
            assertPing(connect(witness), witness);
        }
        assertReset(later);
        assertThat(client.ask(List.of(witness), vouch(2), TIMEOUT)).containsEntry(witness, true);
    }

    @Test
    @Timeout(60)
    void aWitnessThatNeverRespondsDoesNotDelayTheQuorum() throws IOException {
        List<Witness> all = List.of(manual().promises.self(), tcpOnly().self(), tcpOnly().self());
        for (int i = 1; i <= 3; i++) {
            assertThat(
                    client.ask(all, new Question(Kind.VOUCH, World.NAME, KEY, 1, i, agreeing -> agreeing.size() == 2),
                            Duration.ofHours(1)))
                    .containsOnlyKeys(all.subList(1, 3));
        }
    }

    @Test
    void aWitnessWithoutUdpHearsHeartbeatsForWhichOthersAreEnough() throws IOException {
        WitnessServer server = open(WitnessServer.bind(LOOPBACK, 0));
        Promises near = promises(server.port());
        server.start(near, failures::add);
        Promises far = tcpOnly();
        for (int i = 1; i <= 2; i++) {
            assertThat(client.ask(List.of(near.self(), far.self()),
                    new Question(Kind.VOUCH, World.NAME, KEY, 1, i, agreeing -> !agreeing.isEmpty()), TIMEOUT))
                    .containsValue(true);
        }
        await().until(() -> far.isVouching(World.NAME));
    }

    @Test
    void aConnectionIsReusedAndReplacedWithinTheQuestionInWhichItStalls() throws Exception {
        Manual witness = manual();
        Future<Map<Witness, Boolean>> first = ask(witness, TIMEOUT);
        Socket connection = open(witness.tcp.accept());
        respondByTcp(witness, connection);
        assertThat(first.get()).containsValue(true);

        Future<Map<Witness, Boolean>> second = ask(witness, Duration.ofSeconds(4));
        assertThat(read(connection)).isNotEmpty();
        respondByTcp(witness, open(witness.tcp.accept()));
        assertThat(second.get()).containsValue(true);
    }

    @Test
    void theConnectionIsClosedOnceUdpWorks() throws Exception {
        Manual witness = manual();
        Future<Map<Witness, Boolean>> first = ask(witness, TIMEOUT);
        Socket connection = open(witness.tcp.accept());
        respondByTcp(witness, connection);
        assertThat(first.get()).containsValue(true);
        respondByUdp(witness);

        Future<Map<Witness, Boolean>> second = ask(witness, TIMEOUT);
        assertReset(connection);
        respondByUdp(witness);
        assertThat(second.get()).containsValue(true);
    }

    @Test
    void anEarlierReleaseThatRefusesTcpGetsTheLostDatagramAgain() throws Exception {
        Manual witness = manual();
        witness.tcp.close();
        Future<Map<Witness, Boolean>> responses = ask(witness, Duration.ofSeconds(4));
        witness.udp.receive(new DatagramPacket(new byte[1], 1));
        respondByUdp(witness);
        assertThat(responses.get()).containsValue(true);
    }

    @Test
    void aResponseWithAnotherKeyDoesNotCount() throws Exception {
        Manual witness = manual();
        Future<Map<Witness, Boolean>> responses = ask(witness, TIMEOUT);
        Socket connection = open(witness.tcp.accept());
        connection.getOutputStream().write(frame(Datagrams.response(read(connection), "other", false)));
        assertReset(connection);
        respondByUdp(witness);
        assertThat(responses.get()).containsValue(true);
    }

    private static Question vouch(long sentAt) {
        return new Question(Kind.VOUCH, World.NAME, KEY, 1, sentAt);
    }

    private Future<Map<Witness, Boolean>> ask(Manual witness, Duration timeout) {
        FutureTask<Map<Witness, Boolean>> task = new FutureTask<>(
                () -> client.ask(List.of(witness.promises.self()), vouch(1), timeout));
        Thread.ofVirtual().start(task);
        return task;
    }

    private Promises promises(int port) {
        Promises promises = new Promises(
                new Witness("name", "place", "id", LOOPBACK.getHostAddress(), port, "node", ""),
                time);
        promises.observe(World.NAME, Optional.of(new LeaseRecord("1", Map.of(Field.HOLDER, "pod", Field.CLAIM, "gate",
                Field.WITNESS_TERMS, new Terms("gate", World.LEASE, KEY).format()))));
        return promises;
    }

    private Manual manual() throws IOException {
        ServerSocket tcp = open(new ServerSocket(Ports.next(), 8, LOOPBACK));
        DatagramSocket udp = open(new DatagramSocket(tcp.getLocalPort(), LOOPBACK));
        tcp.setSoTimeout((int) TIMEOUT.toMillis());
        udp.setSoTimeout((int) TIMEOUT.toMillis());
        return new Manual(promises(tcp.getLocalPort()), udp, tcp);
    }

    private Promises tcpOnly() throws IOException {
        Manual witness = manual();
        witness.tcp.close();
        TcpListener listener = new TcpListener(new InetSocketAddress(LOOPBACK, witness.udp.getLocalPort()), LIMIT,
                time::nanos);
        opened.add(listener::close);
        Thread.ofPlatform().daemon()
                .start(() -> listener.run(request -> WitnessServer.respond(witness.promises, request), failures::add));
        return witness.promises;
    }

    private static void respondByTcp(Manual witness, Socket connection) throws IOException {
        connection.getOutputStream()
                .write(frame(WitnessServer.respond(witness.promises, read(connection)).orElseThrow()));
    }

    private static void respondByUdp(Manual witness) throws IOException {
        DatagramPacket packet = new DatagramPacket(new byte[Datagrams.LONGEST], Datagrams.LONGEST);
        witness.udp.receive(packet);
        packet.setData(WitnessServer.respond(witness.promises, Arrays.copyOf(packet.getData(), packet.getLength()))
                .orElseThrow());
        witness.udp.send(packet);
    }

    private Socket connect(Witness witness) throws IOException {
        return open(new Socket(LOOPBACK, witness.port()));
    }

    /** Sends the request byte by byte, as TCP may split it anywhere. */
    private static void assertPing(Socket socket, Witness witness) throws IOException {
        byte[] request = Datagrams.request(new Question(Kind.PING, World.NAME, KEY, 0, 0).to(witness));
        socket.setTcpNoDelay(true);
        for (byte one : frame(request)) {
            socket.getOutputStream().write(one);
        }
        assertThat(Datagrams.readResponse(read(socket), request, KEY)).contains(true);
    }

    private static void assertReset(Socket socket) {
        assertThatThrownBy(() -> read(socket)).isInstanceOfAny(SocketException.class, EOFException.class);
    }

    private static byte[] frame(byte[] message) {
        return ByteBuffer.allocate(2 + message.length).putShort((short) message.length).put(message).array();
    }

    private static byte[] read(Socket socket) throws IOException {
        socket.setSoTimeout((int) TIMEOUT.toMillis());
        DataInputStream in = new DataInputStream(socket.getInputStream());
        return in.readNBytes(in.readUnsignedShort());
    }

    private <T extends AutoCloseable> T open(T resource) {
        opened.add(resource);
        return resource;
    }
}
