package dev.highlander.bench.shards;

import java.util.Arrays;
import java.util.Optional;

/**
 * Maglev hashing (Eisenbud and others, 2016): the workers take turns to choose a place of a table, each in an order of its own. Very even, one look into the
 * table for a key, and some keys move needlessly.
 */
final class Maglev implements Placement {
    /** A prime, as each worker's order must visit every place; the paper's small size, a hundred times a few hundred workers. */
    private static final int PLACES = 65_537;

    private final int[] workers;
    private final int[] table;

    private Maglev(int[] workers) {
        this.workers = workers;
        this.table = fill(workers);
    }

    static Maglev of(int workers) {
        int[] all = new int[workers];
        Arrays.setAll(all, worker -> worker);
        return new Maglev(all);
    }

    private static int[] fill(int[] workers) {
        long[] next = new long[workers.length];
        long[] skip = new long[workers.length];
        for (int i = 0; i < workers.length; i++) {
            next[i] = Placement.below(Placement.mix(workers[i], 1), PLACES);
            skip[i] = Placement.below(Placement.mix(workers[i], 2), PLACES - 1) + 1L;
        }
        int[] table = new int[PLACES];
        Arrays.fill(table, -1);
        for (int filled = 0; filled < PLACES;) {
            for (int i = 0; i < workers.length && filled < PLACES; i++) {
                while (table[(int) next[i]] >= 0) {
                    next[i] = (next[i] + skip[i]) % PLACES;
                }
                table[(int) next[i]] = workers[i];
                filled++;
            }
        }
        return table;
    }

    @Override
    public int workerOf(long key) {
        return table[Placement.below(key, PLACES)];
    }

    @Override
    public Placement grown() {
        int[] more = Arrays.copyOf(workers, workers.length + 1);
        more[workers.length] = Arrays.stream(workers).max().orElse(-1) + 1;
        return new Maglev(more);
    }

    @Override
    public Optional<Placement> without(int worker) {
        return Optional.of(new Maglev(Arrays.stream(workers).filter(one -> one != worker).toArray()));
    }
}
