package dev.highlander.sharding.manager;

/**
 * Allocates the epochs of one manager's term. Each is higher than all earlier ones, including those of earlier terms.
 */
final class Epochs {
    static final long PER_TERM = 1_000_000;

    private final long term;
    private long last;

    /**
     * Resumes allocation within a term.
     *
     * @param last the last allocated epoch; 0 if none
     */
    Epochs(long term, long last) {
        this.term = term;
        this.last = Math.max(last, term * PER_TERM);
    }

    /** Returns the term that allocated an epoch; 0 for a shard that has just joined. */
    static long term(long epoch) {
        return epoch / PER_TERM;
    }

    /**
     * Allocates the next epoch.
     *
     * @throws IllegalStateException if the term's epochs are exhausted, so that a new term must begin
     */
    long next() {
        if (term(last + 1) != term) {
            throw new IllegalStateException("term " + term + " has no more epochs; a new one must begin");
        }
        return ++last;
    }

    long last() {
        return last;
    }
}
