package dev.highlander.bench.election;

import dev.highlander.ownership.ElectorConfig;
import dev.highlander.ownership.LeaseName;
import java.time.Duration;
import java.util.List;

/**
 * The settings of a contender process.
 *
 * @param lease the lease for which it competes
 * @param holder its name, without whitespace
 * @param ttl the lease's TTL, from which the elector's other timings are derived
 * @param witness the witness's loopback port
 * @param fenced whether it raises the witness's fence before writing
 * @param every the interval between the owner's writes
 * @param think the delay between an ownership check and its write, during which a pause causes a stale write
 * @param warmUp how many times it first acquires, renews and releases a private lease, to warm up the JIT
 */
public record ContenderOptions(LeaseName lease, String holder, Duration ttl, int witness, boolean fenced,
        Duration every, Duration think, int warmUp) {
    private static final int WORDS = 8;

    /** Validates the options as the elector would. */
    public ContenderOptions {
        ElectorConfig.builder(lease.value(), holder).ttl(ttl).build();
    }

    /** Returns a copy with another holder name. */
    public ContenderOptions withHolder(String other) {
        return new ContenderOptions(lease, other, ttl, witness, fenced, every, think, warmUp);
    }

    /** The time limit of one write: a twentieth of the TTL. */
    Duration bound() {
        return ttl.dividedBy(20);
    }

    /** The command-line arguments that {@link #parse} reads. */
    public List<String> arguments() {
        return List.of(lease.value(), holder, Long.toString(ttl.toNanos()), Integer.toString(witness),
                Boolean.toString(fenced), Long.toString(every.toNanos()), Long.toString(think.toNanos()),
                Integer.toString(warmUp));
    }

    /**
     * Reads the arguments of a contender's process.
     *
     * @throws IllegalArgumentException if they are not those of {@link #arguments()}
     */
    public static ContenderOptions parse(String[] arguments) {
        if (arguments.length != WORDS) {
            throw new IllegalArgumentException(
                    "expected LEASE HOLDER TTL_NANOS WITNESS_PORT FENCED EVERY_NANOS THINK_NANOS WARM_UP");
        }
        return new ContenderOptions(LeaseName.of(arguments[0]), arguments[1], nanos(arguments[2]),
                Integer.parseInt(arguments[3]), Boolean.parseBoolean(arguments[4]), nanos(arguments[5]),
                nanos(arguments[6]), Integer.parseInt(arguments[7]));
    }

    private static Duration nanos(String word) {
        return Duration.ofNanos(Long.parseLong(word));
    }
}
