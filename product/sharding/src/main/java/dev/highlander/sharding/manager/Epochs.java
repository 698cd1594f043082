package dev.highlander.sharding.manager;

/** The epochs of one term of a manager, each higher than all before it, in this term and in earlier ones. */
final class Epochs {
    /** How many there are in a term. */
    static final long PER_TERM = 1_000_000;

    private final long term;
    private long last;

    /**
     * Goes on where the term stands.
     *
     * @param last the last one given; 0 if none
     */
    Epochs(long term, long last) {
        this.term = term;
        this.last = Math.max(last, term * PER_TERM);
    }

    /** The term in which an epoch was given; 0 for that of a shard that has just joined. */
    static long term(long epoch) {
        return epoch / PER_TERM;
    }

    /**
     * The next one.
     *
     * @throws IllegalStateException the term has no more; another has to begin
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
