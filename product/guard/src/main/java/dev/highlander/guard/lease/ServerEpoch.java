package dev.highlander.guard.lease;

import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One epoch of a server's Lease. Its programs are dead once it is over.
 *
 * @param lease the Lease's name in {@link #NAMESPACE}: {@code server.NODE.HOLDER-LEASE-TOLERANCE}, with both durations in milliseconds
 */
public record ServerEpoch(String lease, long number) {
    public static final String NAMESPACE = "kube-system";
    private static final Pattern NAME = Pattern.compile("server\\.[a-z0-9.-]+\\.[0-9a-f]+-([0-9]{4,9})-[0-9]{1,9}");

    /** How the names of one holder's Leases begin. Two machines can share a name, so the holder is a random id. */
    public static String namePrefix(String node, String holder) {
        return "server." + node + "." + holder;
    }

    /** How the names of all Leases with these durations end. */
    public static String nameSuffix(Duration lease, Duration tolerance) {
        return "-" + lease.toMillis() + "-" + tolerance.toMillis();
    }

    /** The name of a server's Lease, from {@code namespace/name}; empty for any other Lease. */
    public static Optional<String> nameIn(String qualified) {
        String prefix = NAMESPACE + "/";
        return qualified.startsWith(prefix)
                ? Optional.of(qualified.substring(prefix.length())).filter(ServerEpoch::isName)
                : Optional.empty();
    }

    static boolean isName(String name) {
        return NAME.matcher(name).matches();
    }

    /** The duration of the server's Lease with this name. */
    public static Duration durationOf(String name) {
        Matcher parts = NAME.matcher(name);
        if (!parts.matches()) {
            throw new IllegalArgumentException(name + " is not the name of a server's Lease");
        }
        return Duration.ofMillis(Long.parseLong(parts.group(1)));
    }

    /** The Lease as a watch and the witnesses know it. */
    public String qualifiedName() {
        return NAMESPACE + "/" + lease;
    }

    /** Whether a record of its Lease proves that. A placeholder, a marked copy and an outdated record prove nothing. */
    public boolean isOver(LeaseRecord server) {
        if (server.isRestored()) {
            return false;
        }
        if (server.isFree()) {
            return server.epoch() >= number;
        }
        return !server.get(LeaseRecord.Field.HOLDER).isEmpty() && server.epoch() > number;
    }
}
