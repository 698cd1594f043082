package dev.highlander.bench.raft.faults;

import dev.highlander.bench.election.server.Ports;
import dev.highlander.ownership.raft.RaftMember;
import dev.highlander.testkit.FaultProxy;
import dev.highlander.testkit.FaultProxy.Direction;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A test network with a loopback proxy for each ordered pair of nodes.
 *
 * <p>All nodes must use the same host names, since addresses are stored in the Raft log. Each JVM therefore gets its
 * own hosts file ({@code jdk.net.hosts.file}), which resolves those names to its proxies: node number F reaches node T
 * at 127.77.F.T, and T listens at 127.77.T.T.
 */
final class ProxyNetwork implements NodeNetwork {
    private final Path folder;
    private final List<RaftMember> members;
    private final Map<List<String>, FaultProxy> proxies = new LinkedHashMap<>();
    private final Set<List<String>> cuts = new LinkedHashSet<>();

    private ProxyNetwork(Path folder, List<RaftMember> members) {
        this.folder = folder;
        this.members = members;
    }

    /**
     * Creates the network.
     *
     * @param ids the nodes' ids
     * @param folder the directory for the hosts files
     */
    static ProxyNetwork open(List<String> ids, Path folder) throws IOException {
        List<RaftMember> members = new ArrayList<>();
        for (String id : ids) {
            members.add(new RaftMember(id, "raft-" + id, freePort(members)));
        }
        ProxyNetwork network = new ProxyNetwork(folder, List.copyOf(members));
        try {
            for (RaftMember from : members) {
                Files.write(network.hosts(from.id()), network.names(from));
                for (RaftMember to : members) {
                    if (!from.equals(to)) {
                        network.proxies.put(List.of(from.id(), to.id()),
                                new FaultProxy(network.address(from, to), network.address(to, to)));
                    }
                }
            }
            return network;
        } catch (IOException | RuntimeException e) {
            network.close();
            throw e;
        }
    }

    private static int freePort(List<RaftMember> taken) throws IOException {
        while (true) {
            int port = Ports.free();
            if (taken.stream().noneMatch(member -> member.port() == port)) {
                return port;
            }
        }
    }

    private Path hosts(String id) {
        return folder.resolve("hosts-" + id);
    }

    private List<String> names(RaftMember from) {
        List<String> lines = new ArrayList<>();
        // The file replaces the system's resolver, so it must define the local names too.
        lines.add("127.0.0.1 localhost " + ownName());
        members.forEach(to -> lines.add(address(from, to).getAddress().getHostAddress() + " " + to.host()));
        return lines;
    }

    private static String ownName() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            return "";
        }
    }

    /** The address at which one node reaches another. */
    private InetSocketAddress address(RaftMember from, RaftMember to) {
        byte[] bytes = {127, 77, (byte) (members.indexOf(from) + 1), (byte) (members.indexOf(to) + 1)};
        try {
            return new InetSocketAddress(InetAddress.getByAddress(bytes), to.port());
        } catch (UnknownHostException e) {
            throw new IllegalStateException("invalid IPv4 address", e);
        }
    }

    @Override
    public String name() {
        return "TCP proxies on loopback";
    }

    @Override
    public List<RaftMember> members() {
        return members;
    }

    @Override
    public List<String> before(String id) {
        return List.of();
    }

    @Override
    public List<String> flags(String id) {
        return List.of("-Djdk.net.hosts.file=" + hosts(id));
    }

    @Override
    public void cut(String from, String to) {
        cuts.add(List.of(from, to));
        apply();
    }

    @Override
    public void heal() throws IOException {
        cuts.clear();
        for (FaultProxy proxy : proxies.values()) {
            proxy.heal();
        }
    }

    /** Applies the cuts. A cut from A to B drops both A's requests to B and A's responses to B. */
    private void apply() {
        proxies.forEach((ends, proxy) -> {
            List<Direction> silent = new ArrayList<>();
            if (cuts.contains(ends)) {
                silent.add(Direction.TO_SERVER);
            }
            if (cuts.contains(ends.reversed())) {
                silent.add(Direction.TO_CLIENT);
            }
            proxy.silence(silent.toArray(Direction[]::new));
        });
    }

    @Override
    public void close() {
        proxies.values().forEach(FaultProxy::close);
    }
}
