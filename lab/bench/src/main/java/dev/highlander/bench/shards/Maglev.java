package dev.highlander.bench.shards;

import java.util.Arrays;
import java.util.Optional;

/**
 * Maglev hashing (Eisenbud et al., 2016). Workers take turns claiming entries of a lookup table, each following its own
 * permutation. The balance is very even and a lookup is one table access, but a membership change moves some extra
 * keys.
 */
final class Maglev implements Placement {
    /**
     * The paper's smaller table size, about 100 entries each for several hundred workers. It must be prime, so that
     * each permutation covers the table.
     */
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
