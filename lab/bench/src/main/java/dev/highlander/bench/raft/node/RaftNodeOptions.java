package dev.highlander.bench.raft.node;

import dev.highlander.ownership.raft.RaftConfig;
import dev.highlander.ownership.raft.RaftMember;
import dev.highlander.ownership.raft.tls.TlsFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a node process.
 *
 * @param id the node's id
 * @param members the initial members or, with a discovery file, all potential members
 * @param found the discovery file ({@link ListedMembers}); null for a static member list
 * @param dataDir the log's directory; null for the default on tmpfs
 * @param tls the certificate directory; null for plain text
 * @param election the election timeout range; null for the default
 * @param patience the request timeout; null for the default
 * @param lead whether the node also competes for the group's lease
 * @param lookEvery the interval for polling and reporting its role; zero disables that
 */
public record RaftNodeOptions(String id, List<RaftMember> members, @Nullable Path found, @Nullable Path dataDir,
        @Nullable Path tls, @Nullable Election election, @Nullable Duration patience, boolean lead,
        Duration lookEvery) {
    /** Much shorter than the default minute, which each run would have to wait for. */
    private static final Duration REMOVAL_GRACE = Duration.ofSeconds(3);

    public RaftNodeOptions {
        members = List.copyOf(members);
    }

    /**
     * The range of the election timeout.
     *
     * @param shortest the minimum
     * @param longest the maximum
     */
    public record Election(Duration shortest, Duration longest) {}

    /** The defaults: plain text, a log on tmpfs, no competition for the lease, and role polling every 20 ms. */
    public static RaftNodeOptions of(String id, List<RaftMember> members) {
        return new RaftNodeOptions(id, members, null, null, null, null, null, false, Duration.ofMillis(20));
    }

    /** Returns a copy that discovers the members from a file. */
    public RaftNodeOptions withFound(Path file) {
        return new RaftNodeOptions(id, members, file, dataDir, tls, election, patience, lead, lookEvery);
    }

    /** Returns a copy with a log directory. */
    public RaftNodeOptions withDataDir(Path folder) {
        return new RaftNodeOptions(id, members, found, folder, tls, election, patience, lead, lookEvery);
    }

    /** Returns a copy that uses {@code ca.crt}, {@code tls.crt} and {@code tls.key} from a directory. */
    public RaftNodeOptions withTls(Path folder) {
        return new RaftNodeOptions(id, members, found, dataDir, folder, election, patience, lead, lookEvery);
    }

    /** Returns a copy with other election timeouts. */
    public RaftNodeOptions withElection(Duration shortest, Duration longest) {
        return new RaftNodeOptions(id, members, found, dataDir, tls, new Election(shortest, longest), patience, lead,
                lookEvery);
    }

    /** Returns a copy with another request timeout. */
    public RaftNodeOptions withPatience(Duration longest) {
        return new RaftNodeOptions(id, members, found, dataDir, tls, election, longest, lead, lookEvery);
    }

    /** Returns a copy that competes for the group's lease. */
    public RaftNodeOptions leading() {
        return new RaftNodeOptions(id, members, found, dataDir, tls, election, patience, true, lookEvery);
    }

    /** Returns a copy with another role polling interval. */
    public RaftNodeOptions withLookEvery(Duration interval) {
        return new RaftNodeOptions(id, members, found, dataDir, tls, election, patience, lead, interval);
    }

    /** The command-line arguments for {@link #parse}. They contain no secrets. */
    List<String> arguments() {
        List<String> arguments = new ArrayList<>();
        arguments.add("id=" + id);
        arguments.add("members=" + members.stream().map(RaftMember::toString).collect(Collectors.joining(",")));
        arguments.add("lead=" + lead);
        arguments.add("lookEvery=" + lookEvery.toNanos());
        Optional.ofNullable(found).ifPresent(file -> arguments.add("found=" + file));
        Optional.ofNullable(dataDir).ifPresent(folder -> arguments.add("dataDir=" + folder));
        Optional.ofNullable(tls).ifPresent(folder -> arguments.add("tls=" + folder));
        Optional.ofNullable(election).ifPresent(both -> arguments
                .add("election=" + both.shortest().toNanos() + "," + both.longest().toNanos()));
        Optional.ofNullable(patience).ifPresent(longest -> arguments.add("patience=" + longest.toNanos()));
        return arguments;
    }

    /**
     * Reads the arguments of a node's process.
     *
     * @throws IllegalArgumentException if they are not those of {@link #arguments()}
     */
    static RaftNodeOptions parse(String[] arguments) {
        Map<String, String> given = new LinkedHashMap<>();
        for (String argument : arguments) {
            int equals = argument.indexOf('=');
            if (equals < 1) {
                throw new IllegalArgumentException("argument '" + argument + "', expected NAME=VALUE");
            }
            given.put(argument.substring(0, equals), argument.substring(equals + 1));
        }
        List<RaftMember> members = new ArrayList<>();
        for (String member : required(given, "members").split(",", -1)) {
            members.add(RaftMember.parse(member));
        }
        RaftNodeOptions options = new RaftNodeOptions(required(given, "id"), members, path(given.remove("found")),
                path(given.remove("dataDir")), path(given.remove("tls")), election(given.remove("election")),
                duration(given.remove("patience")),
                Boolean.parseBoolean(given.remove("lead")),
                Duration.ofNanos(Long.parseLong(required(given, "lookEvery"))));
        if (!given.isEmpty()) {
            throw new IllegalArgumentException("arguments " + given.keySet() + " are not known");
        }
        return options;
    }

    /**
     * The node's configuration, which binds only its own address.
     *
     * @throws IllegalArgumentException if a setting is invalid
     */
    RaftConfig config() {
        Optional<RaftMember> self = members.stream().filter(member -> member.id().equals(id)).findFirst();
        RaftConfig.Builder builder = found == null || self.isEmpty()
                ? RaftConfig.builder(id, members)
                : RaftConfig.builder(self.get(), new ListedMembers(found, members.getFirst()))
                        .removalGrace(REMOVAL_GRACE);
        builder.bind(self.map(RaftMember::host).orElse("127.0.0.1"));
        if (dataDir != null) {
            builder.dataDir(dataDir);
        }
        if (tls == null) {
            builder.insecure();
        } else {
            builder.tls(TlsFiles.in(tls));
        }
        if (election != null) {
            builder.electionTimeout(election.shortest(), election.longest());
        }
        if (patience != null) {
            builder.requestTimeout(patience);
        }
        return builder.build();
    }

    private static String required(Map<String, String> given, String name) {
        String value = given.remove(name);
        if (value == null) {
            throw new IllegalArgumentException("argument " + name + "=… is missing");
        }
        return value;
    }

    private static @Nullable Path path(@Nullable String text) {
        return text == null ? null : Path.of(text);
    }

    private static @Nullable Duration duration(@Nullable String nanos) {
        return nanos == null ? null : Duration.ofNanos(Long.parseLong(nanos));
    }

    private static @Nullable Election election(@Nullable String both) {
        if (both == null) {
            return null;
        }
        String[] parts = both.split(",", 2);
        return new Election(Duration.ofNanos(Long.parseLong(parts[0])), Duration.ofNanos(Long.parseLong(parts[1])));
    }
}
