package dev.highlander.bench.shards;

import java.util.Arrays;
import java.util.Optional;

/**
 * Rendezvous hashing (Thaler and Ravishankar, 1998). Each key goes to the worker with the highest combined hash, so a
 * lookup is linear in the number of workers.
 */
final class Rendezvous implements Placement {
    private final int[] workers;

    private Rendezvous(int[] workers) {
        this.workers = workers;
    }

    static Rendezvous of(int workers) {
        int[] all = new int[workers];
        Arrays.setAll(all, worker -> worker);
        return new Rendezvous(all);
    }

    @Override
    public int workerOf(long key) {
        int best = 0;
        long highest = Long.MIN_VALUE;
        for (int worker : workers) {
            long hash = Placement.mix(key, worker);
            if (hash > highest) {
                highest = hash;
                best = worker;
            }
        }
        return best;
    }

    @Override
    public Placement grown() {
        int[] more = Arrays.copyOf(workers, workers.length + 1);
        more[workers.length] = Arrays.stream(workers).max().orElse(-1) + 1;
        return new Rendezvous(more);
    }

    @Override
    public Optional<Placement> without(int worker) {
        return Optional.of(new Rendezvous(Arrays.stream(workers).filter(one -> one != worker).toArray()));
    }
}
