package dev.highlander.ownership.raft.membership;

import dev.highlander.ownership.raft.RaftMember;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Discovers a StatefulSet's pods through the DNS records of its headless Service, given as {@code dns:SERVICE:PORT}.
 *
 * <p>The SRV records of the Service's {@code raft} port list the pods. If there are none, the pods are looked up by
 * ordinal ({@code NAME-0.SERVICE}, {@code NAME-1.SERVICE} and so on, with this node's NAME) until as many are found as
 * the Service has addresses.
 *
 * <p>Only the pod with ordinal 0 bootstraps the group, since its name is unique, and the others join it. It waits until
 * DNS lists the expected number of pods, because a partial result could omit the members of an existing group.
 */
public final class DnsMembers implements Discovery {
    private static final Pattern TEXT = Pattern.compile("dns:(?<service>[^:\\s]+):(?<port>[0-9]{1,5})");
    private static final Pattern ORDINAL = Pattern.compile("(?<name>.+)-(?<ordinal>[0-9]{1,6})");
    /** The SRV prefix for the Service's {@code raft} port. */
    private static final String PORT_NAME = "_raft._tcp.";
    /**
     * How many ordinals to try beyond the number of addresses. A few suffice, since a scale-down removes the highest
     * first.
     */
    private static final int EXTRA_ORDINALS = 2;

    private final String service;
    private final int port;
    private final int expected;
    private final String name;
    private final Names names;

    /**
     * Creates a discovery for a headless Service.
     *
     * @param text {@code dns:SERVICE:PORT}
     * @param self this node's id, a pod name with an ordinal, such as {@code my-operator-0}
     * @param expected how many pods DNS must list before a group is bootstrapped; at least 1
     * @param names the DNS resolver
     * @throws IllegalArgumentException if the text or the id is malformed
     */
    public DnsMembers(String text, String self, int expected, Names names) {
        Matcher matcher = TEXT.matcher(text.strip());
        if (!matcher.matches()) {
            throw new IllegalArgumentException("raft members '" + text + "', expected dns:SERVICE:PORT");
        }
        Matcher ordinal = ORDINAL.matcher(self);
        if (!ordinal.matches()) {
            throw new IllegalArgumentException("raft id '" + self
                    + "': expected the name of a StatefulSet's pod, like my-operator-0, because members are discovered through DNS");
        }
        if (expected < 1) {
            throw new IllegalArgumentException("raft: " + expected + " nodes expected, expected at least 1");
        }
        this.service = matcher.group("service");
        this.port = Integer.parseInt(matcher.group("port"));
        this.expected = expected;
        this.name = ordinal.group("name");
        this.names = names;
    }

    /** Returns whether a members setting starts with {@code dns:}. */
    public static boolean accepts(String text) {
        return text.strip().startsWith("dns:");
    }

    /** Returns the member with this id, at its pod's DNS name. */
    public RaftMember self(String id) {
        return new RaftMember(id, id + "." + service, port);
    }

    @Override
    public List<RaftMember> members() throws IOException {
        TreeMap<String, RaftMember> found = new TreeMap<>();
        for (String host : names.services(PORT_NAME + service)) {
            String id = host.contains(".") ? host.substring(0, host.indexOf('.')) : host;
            if (ORDINAL.matcher(id).matches()) {
                found.put(id, self(id));
            }
        }
        if (found.isEmpty()) {
            int addresses = names.addresses(service).size();
            for (int ordinal = 0; found.size() < addresses && ordinal < addresses + EXTRA_ORDINALS; ordinal++) {
                RaftMember member = self(name + "-" + ordinal);
                if (!names.addresses(member.host()).isEmpty()) {
                    found.put(member.id(), member);
                }
            }
        }
        return List.copyOf(found.values());
    }

    @Override
    public boolean watched() {
        return true;
    }

    @Override
    public Founding founding(String self, List<RaftMember> named) {
        if (!self.equals(name + "-0")) {
            return new Founding.Denied("no group exists, and " + name + "-0 must bootstrap it");
        }
        TreeSet<String> ids = named.stream().map(RaftMember::id).collect(Collectors.toCollection(TreeSet::new));
        Optional<RaftMember> own = named.stream().filter(member -> member.id().equals(self)).findFirst();
        if (ids.size() < expected || own.isEmpty()) {
            return new Founding.Denied(
                    "to bootstrap a group, DNS must list " + expected + " pods of " + service
                            + " (raft.expected), including this one; it lists "
                            + (ids.isEmpty() ? "none" : String.join(", ", ids)));
        }
        return new Founding.Allowed(ids, List.of(own.get()));
    }

    @Override
    public String toString() {
        return "dns:" + service + ":" + port;
    }
}
