package dev.highlander.sharding.ring;

/**
 * A shard that may own slots, and what is known of it.
 *
 * @param name its name, which also says where on the ring its virtual nodes are
 * @param capacity how much it can do beside others; above 0
 * @param load part of that which is in use, 0 to 1
 * @param zone where it runs; empty if unknown
 */
public record Member(String name, double capacity, double load, String zone) {
    /** Refuses what cannot be. */
    public Member {
        if (!(capacity > 0)) {
            throw new IllegalArgumentException("capacity of " + name + " is " + capacity + "; expected more than 0");
        }
    }

    /** A shard of which nothing is known. */
    public static Member of(String name) {
        return new Member(name, 1, 0, "");
    }

    /** The same with nothing known of its load. */
    public Member withoutLoad() {
        return new Member(name, capacity, 0, zone);
    }
}
