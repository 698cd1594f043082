package dev.highlander.sharding.ring;

/**
 * A shard that can be assigned slots, as input to a {@link Strategy}.
 *
 * @param name the shard's name, which also determines the positions of its virtual nodes
 * @param capacity its capacity relative to other members; positive
 * @param load the fraction of the capacity in use, 0 to 1
 * @param zone its zone; empty if unknown
 */
public record Member(String name, double capacity, double load, String zone) {
    public Member {
        if (!(capacity > 0)) {
            throw new IllegalArgumentException("capacity of " + name + " is " + capacity + "; expected more than 0");
        }
    }

    /** Returns a member with capacity 1, no load and no zone. */
    public static Member of(String name) {
        return new Member(name, 1, 0, "");
    }

    /** Returns a copy with zero load. */
    public Member withoutLoad() {
        return new Member(name, capacity, 0, zone);
    }
}
