package dev.highlander.guard.internal.witness;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.guard.internal.witness.Network.Question;
import dev.highlander.guard.internal.witness.Request.Kind;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.ownership.time.ManualTime;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The messages, and their way over a real socket. */
class WitnessServerTest {
    private static final String KEY = "key";
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final LeaseRecord HELD = new LeaseRecord("1", Map.of(Field.HOLDER, "pod", Field.CLAIM, "gate",
            Field.WITNESS_TERMS, new Terms("gate", World.LEASE, KEY).format()));

    private final ManualTime time = new ManualTime();
    private final Network network = new UdpNetwork();

    @Test
    void aWitnessVetoesASnapshotUntilTheLaterHolderIsSilentAndRefusesItsLowerEpoch() throws IOException {
        try (WitnessServer server = WitnessServer.bind(InetAddress.getLoopbackAddress(), 0)) {
            Witness witness = new Witness("name", "place", "id", server.host(), server.port(), "node", "");
            Promises promises = new Promises(witness, time);
            promises.observe(World.NAME, Optional.of(new LeaseRecord("9", HELD.fields(), "uid").with(Field.EPOCH, "20")
                    .with(Field.RENEWED, "2027-01-01T00:00:00Z")));
            server.start(promises, _ -> {});
            Question check = Question.check(World.NAME, "uid", 1, 0);

            time.pass(World.LEASE);
            assertThat(network.ask(List.of(witness), new Question(Kind.VOUCH, World.NAME, KEY, 2, 1), TIMEOUT))
                    .containsEntry(witness, true);
            promises.observe(World.NAME, Optional.of(new LeaseRecord("3", HELD.fields(), "uid").with(Field.EPOCH, "10")
                    .with(Field.CLAIM, "old").with(Field.WITNESS_TERMS, new Terms("old", World.LEASE, "k").format())
                    .with(Field.RENEWED, "2027-01-01T00:01:00Z")));
            assertThat(promises.key(Kind.VOUCH, World.NAME)).contains(KEY);
            assertThat(network.ask(List.of(witness), check, TIMEOUT)).containsEntry(witness, false);

            time.pass(World.LEASE);
            assertThat(network.ask(List.of(witness), check, TIMEOUT)).containsEntry(witness, true);
        }
    }

    @Test
    void aPromiseHoldsForOneLeaseAndAReplayDoesNotProlongIt() throws IOException {
        List<IOException> failures = new CopyOnWriteArrayList<>();
        try (WitnessServer server = WitnessServer.bind(InetAddress.getLoopbackAddress(), 0)) {
            Witness witness = new Witness("name", "place", "id", server.host(), server.port(), "node", "");
            Promises promises = new Promises(witness, time);
            promises.observe(World.NAME, Optional.of(HELD));
            server.start(promises, failures::add);

            assertThat(network.ask(List.of(witness), new Question(Kind.VOUCH, World.NAME, "other key", 0, 1),
                    Duration.ofMillis(100))).isEmpty();
            assertThat(promises.isVouching(World.NAME)).isFalse();
            assertThat(ask(witness, Kind.VOUCH, 1)).isTrue();
            assertThat(promises.isVouching(World.NAME)).isTrue();

            time.pass(World.LEASE.minusMillis(1));
            assertThat(ask(witness, Kind.CLEAR, 2)).isFalse();
            assertThat(ask(witness, Kind.VOUCH, 1)).isTrue();
            time.pass(Duration.ofMillis(1));
            assertThat(ask(witness, Kind.CLEAR, 3)).isTrue();
            assertThat(ask(witness, Kind.VOUCH, 4)).isFalse();
        }
        assertThat(failures).isEmpty();
    }

    @Test
    void anEpochAndAProofStandWhereReleasedVersionsReadThem() {
        Witness witness = new Witness("name", "place", "id", "127.0.0.1", 1, "node", "");
        Map.of(Question.check("ns/a", KEY, 7, 9), "CHECK ns/a place id 0000000000000007 0000000000000009 ",
                new Question(Kind.RELEASE, "ns/a", KEY, 7, 3, _ -> false, Optional.of("proof"), 0),
                "RELEASE ns/a place proof 0000000000000007 0000000000000003 ",
                new Question(Kind.VOUCH, "ns/a", KEY, 7, 3), "VOUCH ns/a place id 0000000000000007 0000000000000003 ")
                .forEach((question, line) -> {
                    byte[] sent = Datagrams.request(question.to(witness));
                    assertThat(new String(sent, StandardCharsets.UTF_8)).startsWith("witness/1 " + line);
                    assertThat(Datagrams.readRequest(sent, (_, _) -> Optional.of(KEY))).contains(question.to(witness));
                });
    }

    @Test
    void aResponseFitsOnlyItsOwnRequestAndKey() {
        Request request = new Request(Kind.VOUCH, World.NAME, KEY, "place", "id", 7, -3);
        byte[] sent = Datagrams.request(request);
        byte[] response = Datagrams.response(sent, KEY, true);
        assertThat(Datagrams.readRequest(sent, (_, _) -> Optional.of(KEY))).contains(request);
        assertThat(Datagrams.readResponse(response, sent, KEY)).contains(true);

        assertThat(Datagrams.readResponse(response, Datagrams.request(request), KEY)).as("a replay").isEmpty();
        assertThat(Datagrams.readResponse(Datagrams.response(sent, "other", true), sent, KEY)).isEmpty();
        byte[] refusal = Datagrams.response(sent, KEY, false);
        refusal[0] = response[0];
        assertThat(Datagrams.readResponse(refusal, sent, KEY)).isEmpty();
    }

    @Test
    void aDamagedRequestIsIgnored() {
        byte[] sent = Datagrams.request(new Request(Kind.CLEAR, World.NAME, KEY, "place", "id", 7, 3));
        for (int i = 0; i < sent.length; i++) {
            byte[] changed = sent.clone();
            changed[i] ^= 1;
            assertThat(Datagrams.readRequest(changed, (_, _) -> Optional.of(KEY))).isEmpty();
            assertThat(Datagrams.readRequest(Arrays.copyOf(sent, i), (_, _) -> Optional.of(KEY))).isEmpty();
        }
    }

    @Test
    void noFuzzedDatagramPassesAsARequestOrAResponse() {
        Random random = new Random(1);
        byte[] request = Datagrams.request(new Request(Kind.VOUCH, World.NAME, KEY, "place", "id", 7, 3));
        byte[] response = Datagrams.response(request, KEY, true);
        for (int i = 0; i < 20_000; i++) {
            assertThat(Datagrams.readRequest(fuzzed(request, random), (_, _) -> Optional.of(KEY))).isEmpty();
            assertThat(Datagrams.readResponse(fuzzed(response, random), request, KEY)).isEmpty();
        }
    }

    @Test
    void aWitnessVouchesBetweenBurstsOfBadDatagramsAndRespondsToNone() throws IOException {
        List<IOException> failures = new CopyOnWriteArrayList<>();
        try (WitnessServer server = WitnessServer.bind(InetAddress.getLoopbackAddress(), 0);
                DatagramChannel flood = DatagramChannel.open()) {
            Witness witness = new Witness("name", "place", "id", server.host(), server.port(), "node", "");
            Promises promises = new Promises(witness, time);
            promises.observe(World.NAME, Optional.of(HELD));
            server.start(promises, failures::add);
            flood.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), server.port()))
                    .configureBlocking(false);
            Random random = new Random(1);
            byte[] clearance = Datagrams
                    .request(new Request(Kind.CLEAR, World.NAME, KEY, "place", "id", Long.MAX_VALUE, 0));
            for (int burst = 1; burst <= 50; burst++) {
                for (int i = 0; i < 50; i++) {
                    int _ = flood.write(ByteBuffer.wrap(fuzzed(clearance, random)));
                }
                assertThat(ask(witness, Kind.VOUCH, burst)).isTrue();
            }
            assertThat(flood.receive(ByteBuffer.allocate(1))).isNull();
        }
        assertThat(failures).isEmpty();
    }

    /** Differs from the original: it is cut or padded, also beyond the longest datagram, and has bytes replaced by separators, digits or anything. */
    private static byte[] fuzzed(byte[] original, Random random) {
        byte[] changed = Arrays.copyOf(original,
                random.nextBoolean() ? original.length : random.nextInt(2 * Datagrams.LONGEST));
        for (int i = random.nextInt(8); i > 0 && changed.length > 0; i--) {
            changed[random.nextInt(changed.length)] = (byte) (random.nextBoolean()
                    ? random.nextInt()
                    : " \n0f-".charAt(random.nextInt(5)));
        }
        return Arrays.equals(changed, original) ? new byte[0] : changed;
    }

    @Test
    void aWitnessWithAnInvalidAddressCountsAsNotResponding() throws IOException {
        assertThat(network.ask(Witness.parse("a,place,id,no-address,1,node, malformed b,place,id,::1,99999,node,"),
                new Question(Kind.PING, World.NAME, KEY, 0, 0), TIMEOUT)).isEmpty();
    }

    @Test
    void witnessesAreSpreadOverNodesAndZones() {
        assertThat(Selection.spread(Witness
                .parse("a,a,a,h,1,n1,east b,b,b,h,1,n1,east c,c,c,h,1,n2,east d,d,d,h,1,n3,east e,e,e,h,1,n4,west")))
                .extracting(Witness::name).containsExactly("a", "e", "c");
    }

    @ParameterizedTest
    @CsvSource({"a b c, 0 1 2", "a a a, 0 1 2", "- - -, 0 1 2", "a a b, 0 2", "- a b, 1 2", "- a b c, 1 2 3",
        "- - a, 0 2"})
    void threeAreListedUnlessTheLossOfOneZoneCouldLeaveOnlyOne(String zones, String expected) {
        List<Witness> offers = new ArrayList<>();
        for (String zone : zones.split(" ", -1)) {
            String name = Integer.toString(offers.size());
            offers.add(new Witness(name, name, Witness.controllerId(name), "", 1, name, zone.replace("-", "")));
        }
        assertThat(Selection.choose(offers, List.of())).extracting(Witness::name)
                .containsExactly(expected.split(" ", -1));
    }

    @Test
    void theOfferOfAnEarlierPodWithTheHoldersNameIsNoCandidate() {
        List<Witness> offers = Stream.of("db-0", "standby")
                .map(name -> new Witness(name, name, Witness.agentId(name), "", 1, "other", "")).toList();
        assertThat(
                new WitnessedLease(HELD.with(Field.HOLDER, "db-0").with(Field.WITNESS_OFFERS, Witness.format(offers)))
                        .candidates())
                .containsExactly(offers.getLast());
    }

    @Test
    void aRecordDoesNotPrintItsKey() {
        assertThat(HELD.toString()).contains("gate").doesNotContain(KEY);
    }

    private boolean ask(Witness witness, Kind kind, long sentAt) throws IOException {
        Map<Witness, Boolean> responses = network.ask(List.of(witness), new Question(kind, World.NAME, KEY, 0, sentAt),
                TIMEOUT);
        assertThat(responses).containsKey(witness);
        return responses.containsValue(true);
    }
}
