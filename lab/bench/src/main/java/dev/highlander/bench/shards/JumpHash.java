package dev.highlander.bench.shards;

import java.util.Optional;

/**
 * Jump consistent hash ("A Fast, Minimal Memory, Consistent Hash Algorithm", Lamping and Veach, 2014). Its only state
 * is the number of workers, so only the last worker can be removed.
 *
 * @param workers the number of workers
 */
record JumpHash(int workers) implements Placement {
    @Override
    public int workerOf(long key) {
        long state = key;
        long last = -1;
        long next = 0;
        while (next < workers) {
            last = next;
            state = state * 2_862_933_555_777_941_757L + 1;
            next = (long) ((last + 1) * ((double) (1L << 31) / ((state >>> 33) + 1)));
        }
        return (int) last;
    }

    @Override
    public Placement grown() {
        return new JumpHash(workers + 1);
    }

    @Override
    public Optional<Placement> without(int worker) {
        return worker == workers - 1 ? Optional.of(new JumpHash(worker)) : Optional.empty();
    }
}
