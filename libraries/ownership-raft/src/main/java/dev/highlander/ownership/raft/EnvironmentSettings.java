package dev.highlander.ownership.raft;

import dev.highlander.ownership.ElectorConfig;
import dev.highlander.ownership.raft.membership.DnsMembers;
import dev.highlander.ownership.raft.membership.DnsNames;
import dev.highlander.ownership.raft.tls.TlsFiles;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads a node's configuration from environment variables, for {@link RaftConfig#builder(Map)}. None of them holds a
 * secret, so error messages quote their values.
 */
final class EnvironmentSettings {
    private static final String ID = "HIGHLANDER_ID";
    private static final String HOSTNAME = "HOSTNAME";
    private static final String MEMBERS = "HIGHLANDER_RAFT_MEMBERS";
    private static final String TLS_DIR = "HIGHLANDER_RAFT_TLS_DIR";
    private static final String INSECURE = "HIGHLANDER_RAFT_INSECURE";
    private static final String DATA_DIR = "HIGHLANDER_RAFT_DATA_DIR";
    private static final String BIND = "HIGHLANDER_RAFT_BIND";
    private static final String EXPECTED = "HIGHLANDER_RAFT_EXPECTED";
    private static final String REMOVAL_GRACE = "HIGHLANDER_RAFT_REMOVAL_GRACE";
    private static final String LEASE_TTL = "HIGHLANDER_LEADER_LOCK_TTL";
    private static final String ELECTION_TIMEOUT = "HIGHLANDER_RAFT_ELECTION_TIMEOUT";

    private static final String EXPECTED_MEMBERS = "expected id=host:port,… of all nodes, or dns:SERVICE:PORT";
    private static final Pattern DURATION = Pattern.compile("(?<amount>[0-9]{1,9})(?<unit>ms|s|m|h|)");
    private static final Pattern COUNT = Pattern.compile("[1-9][0-9]?");
    private static final int DEFAULT_EXPECTED = 3;
    private static final Duration SHORTEST_GRACE = Duration.ofSeconds(1);
    private static final Duration MAX_DURATION = Duration.ofHours(1);

    private final Map<String, String> environment;

    EnvironmentSettings(Map<String, String> environment) {
        this.environment = Map.copyOf(environment);
    }

    RaftConfig.Builder builder() {
        RaftConfig.Builder builder = members();
        security(builder);
        folder(DATA_DIR, builder::dataDir);
        value(BIND).ifPresent(builder::bind);
        duration(REMOVAL_GRACE, SHORTEST_GRACE).ifPresent(builder::removalGrace);
        Optional<Duration> ttl = duration(LEASE_TTL, ElectorConfig.SHORTEST_TTL);
        ttl.ifPresent(builder::leaseTtl);
        Optional<Duration> election = duration(ELECTION_TIMEOUT, RaftConfig.SHORTEST_ELECTION);
        if (ttl.isPresent() && election.isPresent() && election.get().multipliedBy(2).compareTo(ttl.get()) > 0) {
            throw invalid(ELECTION_TIMEOUT, value(ELECTION_TIMEOUT).orElseThrow(), "at most half of " + LEASE_TTL + " ("
                    + ttl.get().toMillis()
                    + "ms), so that the lease outlasts an election; a bare number is in seconds");
        }
        election.or(() -> ttl.map(EnvironmentSettings::electionTimeout))
                .ifPresent(shortest -> builder.electionTimeout(shortest, shortest.multipliedBy(2)));
        return builder;
    }

    private RaftConfig.Builder members() {
        String named = value(ID).isPresent() ? ID : HOSTNAME;
        String id = value(named).orElseThrow(() -> new IllegalArgumentException(
                ID + ": missing, and so is " + HOSTNAME + "; expected this node's name, such as its pod's name"));
        String members = value(MEMBERS)
                .orElseThrow(() -> new IllegalArgumentException(MEMBERS + ": missing, " + EXPECTED_MEMBERS));
        int expected = value(EXPECTED).map(EnvironmentSettings::count).orElse(DEFAULT_EXPECTED);
        try {
            if (DnsMembers.accepts(members)) {
                DnsMembers found = new DnsMembers(members, id, expected, DnsNames.ofMachine());
                return RaftConfig.builder(found.self(id), found);
            }
            return RaftConfig.builder(id, list(members));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    MEMBERS + "='" + members + "' with " + named + "='" + id + "': " + e.getMessage(), e);
        }
    }

    private static List<RaftMember> list(String members) {
        return Arrays.stream(members.split(",")).filter(item -> !item.isBlank()).map(RaftMember::parse).toList();
    }

    private void security(RaftConfig.Builder builder) {
        boolean insecure = value(INSECURE).map(EnvironmentSettings::flag).orElse(false);
        if (insecure == value(TLS_DIR).isPresent()) {
            throw new IllegalArgumentException(insecure
                    ? TLS_DIR + "='" + value(TLS_DIR).orElse("") + "' and " + INSECURE
                            + "='true': expected one of them"
                    : TLS_DIR + ": missing, expected the directory of ca.crt, tls.crt and tls.key, or " + INSECURE
                            + "=true for plain text");
        }
        if (insecure) {
            builder.insecure();
        }
        folder(TLS_DIR, folder -> builder.tls(TlsFiles.in(folder)));
    }

    private void folder(String variable, Consumer<Path> use) {
        value(variable).ifPresent(text -> {
            try {
                use.accept(Path.of(text));
            } catch (InvalidPathException e) {
                throw invalid(variable, text, "the path of a directory");
            }
        });
    }

    private static boolean flag(String text) {
        return switch (text) {
            case "true" -> true;
            case "false" -> false;
            default -> throw invalid(INSECURE, text, "true or false");
        };
    }

    private static int count(String text) {
        if (!COUNT.matcher(text).matches()) {
            throw invalid(EXPECTED, text, "a number of nodes from 1 to 99");
        }
        return Integer.parseInt(text);
    }

    /**
     * Scales the election timeout with the lease TTL, as the controller does. A long TTL suggests slow machines, which
     * also need more time between heartbeats.
     */
    private static Duration electionTimeout(Duration ttl) {
        return Duration.ofMillis(Math.clamp(ttl.toMillis() * 15 / 100, 150, 1500));
    }

    private Optional<Duration> duration(String variable, Duration least) {
        return value(variable).map(text -> duration(variable, text, least));
    }

    private static Duration duration(String variable, String text, Duration least) {
        Matcher duration = DURATION.matcher(text);
        if (duration.matches()) {
            long amount = Long.parseLong(duration.group("amount"));
            Duration length = switch (duration.group("unit")) {
                case "ms" -> Duration.ofMillis(amount);
                case "m" -> Duration.ofMinutes(amount);
                case "h" -> Duration.ofHours(amount);
                default -> Duration.ofSeconds(amount);
            };
            if (length.compareTo(least) >= 0 && length.compareTo(MAX_DURATION) <= 0) {
                return length;
            }
        }
        String from = least.toMillisPart() == 0 ? least.toSeconds() + "s" : least.toMillis() + "ms";
        throw invalid(variable, text, "a number of seconds, or one with ms, s, m or h, from " + from + " to 1h");
    }

    private Optional<String> value(String variable) {
        return Optional.ofNullable(environment.get(variable)).map(String::strip).filter(text -> !text.isEmpty());
    }

    private static IllegalArgumentException invalid(String variable, String text, String expected) {
        return new IllegalArgumentException(variable + "='" + text + "': expected " + expected);
    }
}
