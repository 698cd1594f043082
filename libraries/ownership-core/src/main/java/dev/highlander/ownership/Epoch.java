package dev.highlander.ownership;

/**
 * A fencing token. The store increases it with every change of owner, and never issues one twice for a lease.
 *
 * <p>Send the epoch with each write. If the receiver has already seen epoch 8, it can reject a delayed write with epoch
 * 7, which must come from a former owner.
 *
 * @param value 0 if the lease has never had an owner, otherwise positive
 */
public record Epoch(long value) implements Comparable<Epoch> {
    /** The epoch of a lease that has never had an owner. */
    public static final Epoch NONE = new Epoch(0);

    /** Checks that the number is not negative. */
    public Epoch {
        if (value < 0) {
            throw new IllegalArgumentException("epoch: " + value + ", expected 0 or more");
        }
    }

    /** Returns the epoch of the next owner. */
    public Epoch next() {
        return new Epoch(Math.addExact(value, 1));
    }

    /** Returns whether this epoch came after {@code other}. */
    public boolean isAfter(Epoch other) {
        return value > other.value;
    }

    /** Returns the later of this epoch and {@code other}. */
    public Epoch max(Epoch other) {
        return other.isAfter(this) ? other : this;
    }

    @Override
    public int compareTo(Epoch other) {
        return Long.compare(value, other.value);
    }

    @Override
    public String toString() {
        return Long.toString(value);
    }
}
