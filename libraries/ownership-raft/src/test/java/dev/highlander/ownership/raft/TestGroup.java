package dev.highlander.ownership.raft;

import dev.highlander.ownership.raft.membership.Discovery;
import dev.highlander.ownership.raft.state.CommandCodec;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.testsupport.Ports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/**
 * A Raft group of in-process nodes, each with its own directory. Its timeouts are long, because test machines are slow.
 */
final class TestGroup implements AutoCloseable {
    /** Of the nodes' requests, and of a wait. */
    static final Duration TIMEOUT = Duration.ofSeconds(40);
    /** For a test that says who must win. On a busy machine, the usual election timeout adds elections of its own. */
    static final Duration LONG_ELECTION_TIMEOUT = Duration.ofSeconds(4);
    private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(600);
    private static final Duration LOOK_EVERY = Duration.ofMillis(20);

    private final List<String> groups;
    private final Path folder;
    private final TimeSource time;
    private final TestAuthority authority;
    private final List<RaftMember> members = new ArrayList<>();
    private int known;
    private int reads = CommandCodec.VERSION;
    private Duration electionTimeout = ELECTION_TIMEOUT;
    private @Nullable Discovery discovery;
    private final Map<String, RaftNode> nodes = new LinkedHashMap<>();

    /** Starts the nodes, and waits until all are ready. A slow node can miss the bootstrap, and then joins later. */
    TestGroup(Path folder, TimeSource time, int count) throws Exception {
        this(folder, time, count, ELECTION_TIMEOUT);
    }

    /** The same with another minimum election timeout. The maximum is twice that. */
    TestGroup(Path folder, TimeSource time, int count, Duration electionTimeout) throws Exception {
        this(folder, time, count, List.of("default"));
        this.electionTimeout = electionTimeout;
        for (RaftMember member : members) {
            start(member.id());
        }
        awaitReady();
    }

    /** Prepares nodes for the given groups, without starting them. */
    TestGroup(Path folder, TimeSource time, int count, List<String> groups) throws Exception {
        this.groups = groups;
        this.folder = folder;
        this.time = time;
        this.authority = new TestAuthority("test authority");
        this.known = count;
        List<Integer> ports = Ports.next(count);
        for (int i = 0; i < count; i++) {
            members.add(new RaftMember("n" + i, "127.0.0.1", ports.get(i)));
        }
    }

    /** Limits the member list of nodes that are started later. */
    void limit(int count) {
        known = count;
    }

    /** Sets the highest format version of nodes that are started later. */
    void reads(int version) {
        reads = version;
    }

    /** Sets the discovery of nodes that are started later. */
    void findBy(Discovery found) {
        discovery = found;
    }

    /** Connects an admin client. */
    RaftAdmin admin(TimeSource time) throws Exception {
        return RaftAdmin.connect("default", members, authority.files(folder.resolve("tls-admin"), "admin"), time,
                TIMEOUT);
    }

    RaftConfig.Builder config(String id) throws Exception {
        RaftConfig.Builder builder = discovery == null
                ? RaftConfig.builder(id, members.subList(0, known))
                : RaftConfig.builder(members.get(Integer.parseInt(id.substring(1))), discovery)
                        .removalGrace(Duration.ofSeconds(3));
        return builder.groups(groups).bind("127.0.0.1")
                .dataDir(folder.resolve(id))
                .tls(authority.files(folder.resolve("tls-" + id), id))
                .electionTimeout(electionTimeout, electionTimeout.multipliedBy(2)).requestTimeout(TIMEOUT);
    }

    TestAuthority authority() {
        return authority;
    }

    List<RaftMember> members() {
        return members;
    }

    RaftNode start(String id) throws Exception {
        RaftNode node = RaftNode.start(config(id).build(), reads, time, InstantSource.system());
        nodes.put(id, node);
        return node;
    }

    void stop(String id) {
        RaftNode node = nodes.remove(id);
        if (node != null) {
            node.close();
        }
    }

    /** Stops a node so that it looks like a crash to its peers. */
    void kill(String id) throws IOException {
        node(id).server().getServerRpc().close();
        stop(id);
    }

    /** Waits until all running nodes are connected to each other. */
    void awaitConnected() throws Exception {
        for (RaftNode node : nodes.values()) {
            await(node.config().id() + " is connected", () -> node.connect() ? true : null);
        }
    }

    /** Waits until all running nodes are voters and know the leader. */
    void awaitReady() throws Exception {
        await("all are ready",
                () -> nodes.values().stream().allMatch(node -> node.whyNotReady("default").isEmpty()) ? true : null);
    }

    /** Gives a member another port, in the configuration of those that are started from now on. */
    RaftMember move(String id) {
        RaftMember moved = new RaftMember(id, "127.0.0.1", Ports.next());
        members.replaceAll(member -> member.id().equals(id) ? moved : member);
        return moved;
    }

    /** The directory of a member's log. */
    Path log(String id) {
        return folder.resolve(id).resolve(RatisSettings.groupId("default").getUuid().toString());
    }

    RaftNode node(String id) {
        RaftNode node = nodes.get(id);
        if (node == null) {
            throw new IllegalStateException("node " + id + " does not run");
        }
        return node;
    }

    RaftReplica replica(String id) {
        return node(id).replica("default");
    }

    /** Waits for a leader, and returns it. */
    RaftReplica leader() throws Exception {
        return await("a leader", () -> {
            List<RaftReplica> leading = nodes.values().stream().map(node -> node.replica("default"))
                    .filter(RaftReplica::leads).toList();
            return leading.size() == 1 ? leading.getFirst() : null;
        });
    }

    /** Returns a running follower. */
    RaftReplica follower() throws Exception {
        RaftReplica leader = leader();
        String id = IntStream.range(0, members.size()).mapToObj(i -> "n" + i).filter(nodes::containsKey)
                .filter(each -> !each.equals(leader.status().node())).findFirst().orElseThrow();
        RaftReplica follower = replica(id);
        await(id + " knows its leader", () -> follower.leader());
        return follower;
    }

    /** Polls until a value is present. */
    static <T> T await(String what, Callable<T> look) throws Exception {
        return await(what, TIMEOUT, look);
    }

    static <T> T await(String what, Duration timeout, Callable<T> look) throws Exception {
        return Awaitility.await(what).pollInSameThread().dontCatchUncaughtExceptions().pollDelay(Duration.ZERO)
                .pollInterval(LOOK_EVERY).atMost(timeout).until(look, Objects::nonNull);
    }

    /** All at once, and Ratis first: a leader would wait for a successor that is closing too. */
    @Override
    public void close() {
        List<Thread> closing = nodes.values().stream().map(node -> Thread.ofVirtual().start(() -> {
            try (node) {
                node.server().close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        })).toList();
        for (Thread each : closing) {
            try {
                each.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
        nodes.clear();
    }
}
