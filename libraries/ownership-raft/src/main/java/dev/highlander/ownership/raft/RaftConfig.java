package dev.highlander.ownership.raft;

import dev.highlander.ownership.raft.internal.ElectionBackoff;
import dev.highlander.ownership.raft.membership.Discovery;
import dev.highlander.ownership.raft.tls.TlsFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a Raft node.
 *
 * @param self this node's id and advertised address
 * @param bind the address to listen on; null for all
 * @param discovery finds the other members
 * @param groups the groups' names, one for each tenant
 * @param dataDir the log's directory; null for memory, which survives the process but not the machine or pod
 * @param tls the mTLS files; null for plain text, which requires {@link Builder#insecure}
 * @param electionMin the shortest election timeout
 * @param electionMax the longest election timeout; both back off while elections fail, this one to 5 s
 * @param requestTimeout how long a response is awaited before the request fails
 * @param leaseTtl the TTL of the leader's lease; longer than an election, so that a re-elected leader stays the owner
 * @param removalGrace how long a member must be unreachable and missing from a watched discovery before it is removed
 */
public record RaftConfig(RaftMember self, @Nullable String bind, Discovery discovery, List<String> groups,
        @Nullable Path dataDir, @Nullable TlsFiles tls, Duration electionMin, Duration electionMax,
        Duration requestTimeout,
        Duration leaseTtl, Duration removalGrace) {
    /** The shortest allowed election timeout. With a shorter one, a GC pause would trigger an election. */
    static final Duration SHORTEST_ELECTION = Duration.ofMillis(50);
    /** Long enough for the owner to survive brief CPU throttling. */
    private static final Duration DEFAULT_TTL = Duration.ofSeconds(1);
    private static final Duration MIN_DEFAULT_REQUEST_TIMEOUT = Duration.ofSeconds(1);
    /** With a shorter grace period, a rescheduled pod would be removed from the group. */
    private static final Duration SHORTEST_GRACE = Duration.ofSeconds(1);

    /** Validates every field. */
    public RaftConfig {
        groups = List.copyOf(groups);
        if (groups.isEmpty() || Set.copyOf(groups).size() < groups.size()) {
            throw new IllegalArgumentException("raft groups " + groups + ": expected at least one, each once");
        }
        if (removalGrace.compareTo(SHORTEST_GRACE) < 0) {
            throw new IllegalArgumentException("raft removal grace " + removalGrace.toMillis() + " ms: expected from "
                    + SHORTEST_GRACE.toMillis() + " ms up");
        }
        if (electionMin.compareTo(SHORTEST_ELECTION) < 0 || electionMax.compareTo(electionMin) <= 0) {
            throw new IllegalArgumentException("raft election timeout " + electionMin.toMillis() + " to "
                    + electionMax.toMillis() + " ms: expected from " + SHORTEST_ELECTION.toMillis()
                    + " ms up, and the longest above the shortest");
        }
    }

    /** Returns this node's id. */
    public String id() {
        return self.id();
    }

    /**
     * Returns a builder with a static member list. The defaults are an in-memory log and one group, {@code default}.
     *
     * @param id this node's id
     * @param members the initial members, this one included; the same on each node
     * @throws IllegalArgumentException if an id is repeated, or this node's is missing
     */
    public static Builder builder(String id, List<RaftMember> members) {
        Set<String> ids = members.stream().map(RaftMember::id).collect(Collectors.toSet());
        if (ids.size() < members.size()) {
            throw new IllegalArgumentException("raft members " + members + ": duplicate id");
        }
        RaftMember self = members.stream().filter(member -> member.id().equals(id)).findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "raft id '" + id + "': expected one of the members " + members));
        return new Builder(self, Discovery.fixed(members));
    }

    /** Returns a builder that finds the other members by discovery. */
    public static Builder builder(RaftMember self, Discovery discovery) {
        return new Builder(self, discovery);
    }

    /**
     * Reads the configuration from the environment variables listed at {@link #builder(Map)}.
     *
     * @param environment usually {@link System#getenv()}
     * @throws IllegalArgumentException if a variable is missing or invalid; the message gives its name, its value and
     *     what was expected
     */
    public static RaftConfig fromEnvironment(Map<String, String> environment) {
        return builder(environment).build();
    }

    /**
     * Returns a builder initialized from environment variables. An empty variable counts as unset.
     * <ul>
     * <li>{@code HIGHLANDER_ID}: this node's id. Default: {@code HOSTNAME}, which in Kubernetes is the pod's name.
     * <li>{@code HIGHLANDER_RAFT_MEMBERS}: all members as {@code id=host:port,…}, or a StatefulSet's headless Service
     *     as {@code dns:SERVICE:PORT}. Required.
     * <li>{@code HIGHLANDER_RAFT_TLS_DIR}: the directory of {@code ca.crt}, {@code tls.crt} and {@code tls.key}.
     *     Required, unless {@code HIGHLANDER_RAFT_INSECURE} is {@code true}.
     * <li>{@code HIGHLANDER_RAFT_DATA_DIR}: the log's directory. Default: in memory.
     * <li>{@code HIGHLANDER_RAFT_BIND}: the address to listen on. Default: all addresses.
     * <li>{@code HIGHLANDER_RAFT_EXPECTED}: how many pods DNS must list before the group is bootstrapped, from 1 to 99.
     *     Default: 3.
     * <li>{@code HIGHLANDER_RAFT_REMOVAL_GRACE}: how long a pod stays a member after it disappears from DNS, from 1 s
     *     to 1 h, written as {@code 90}, {@code 90s}, {@code 1500ms} or {@code 2m}. Default: 1 minute.
     * <li>{@code HIGHLANDER_LEADER_LOCK_TTL}: the TTL of the leader's lease, which must expire before a successor
     *     starts; at least 500 ms. Default: 1 s.
     * <li>{@code HIGHLANDER_RAFT_ELECTION_TIMEOUT}: the minimum election timeout, from 50 ms to half the TTL. The
     *     maximum is twice this value. Default: 15% of the TTL, limited to between 150 and 1500 ms.
     * </ul>
     *
     * @throws IllegalArgumentException if a variable is missing or invalid
     */
    public static Builder builder(Map<String, String> environment) {
        return new EnvironmentSettings(environment).builder();
    }

    /** Builds a {@link RaftConfig}. */
    public static final class Builder {
        private final RaftMember self;
        private final Discovery discovery;
        private List<String> groups = List.of("default");
        private @Nullable String bind;
        private @Nullable Path dataDir;
        private @Nullable TlsFiles tls;
        private boolean insecure;
        private Duration electionMin = Duration.ofMillis(150);
        private Duration electionMax = Duration.ofMillis(300);
        private @Nullable Duration requestTimeout;
        private @Nullable Duration leaseTtl;
        private Duration removalGrace = Duration.ofMinutes(1);

        private Builder(RaftMember self, Discovery discovery) {
            this.self = self;
            this.discovery = discovery;
        }

        /** Sets the groups to join, one for each tenant. */
        public Builder groups(List<String> names) {
            groups = names;
            return this;
        }

        /** Listens on this address only. */
        public Builder bind(String address) {
            bind = address;
            return this;
        }

        /** Stores the log in this directory, which is created if necessary. */
        public Builder dataDir(Path folder) {
            dataDir = folder;
            return this;
        }

        /** Uses mTLS. */
        public Builder tls(TlsFiles files) {
            tls = files;
            return this;
        }

        /** Uses plain text without authentication. Only for trusted networks. */
        public Builder insecure() {
            insecure = true;
            return this;
        }

        /** Sets the range of the election timeout. Default: 150 to 300 ms. */
        public Builder electionTimeout(Duration shortest, Duration longest) {
            electionMin = shortest;
            electionMax = longest;
            return this;
        }

        /**
         * Sets the timeout of a request. Default: half the lease's TTL, but at least 1 s, and at most the greater of
         * 5 s and the maximum election timeout.
         */
        public Builder requestTimeout(Duration longest) {
            requestTimeout = longest;
            return this;
        }

        /**
         * Sets how long the leader's lease lasts without renewal. Default: twice the longest election timeout, 1 s at
         * least.
         */
        public Builder leaseTtl(Duration ttl) {
            leaseTtl = ttl;
            return this;
        }

        /** Sets how long a member that discovery no longer lists is kept. Default: 1 minute. */
        public Builder removalGrace(Duration longest) {
            removalGrace = longest;
            return this;
        }

        /**
         * Builds the configuration.
         *
         * @throws IllegalArgumentException if a setting is invalid or conflicts with another
         */
        public RaftConfig build() {
            if (tls == null && !insecure) {
                throw new IllegalArgumentException(
                        "raft: no certificates given; expected the files of mutual TLS, or raft.insecure: true");
            }
            if (tls != null && insecure) {
                throw new IllegalArgumentException("raft: certificates and raft.insecure given; expected one of them");
            }
            Duration ttl = leaseTtl == null ? defaultTtl() : leaseTtl;
            return new RaftConfig(self, bind, discovery, groups, dataDir, tls, electionMin, electionMax,
                    requestTimeout == null ? defaultRequestTimeout(ttl) : requestTimeout, ttl, removalGrace);
        }

        /**
         * Allows a commit as much time as the lease and the election timeout permit, because a grant that arrives after
         * the request timeout is lost.
         */
        private Duration defaultRequestTimeout(Duration ttl) {
            return Duration.ofMillis(Math.clamp(ttl.toMillis() / 2, MIN_DEFAULT_REQUEST_TIMEOUT.toMillis(),
                    ElectionBackoff.limit(electionMax).toMillis()));
        }

        private Duration defaultTtl() {
            Duration twice = electionMax.multipliedBy(2);
            return twice.compareTo(DEFAULT_TTL) < 0 ? DEFAULT_TTL : twice;
        }
    }
}
