package dev.highlander.bench.shards;

import java.util.Optional;
import java.util.SplittableRandom;

/** Places the same keys by each algorithm, and lets a worker join and another go. */
final class PlacementTrial {
    private static final int PROBES = 1 << 14;

    private final long[] keys;
    private final long[] probes = new SplittableRandom(2).longs(PROBES).toArray();
    private final int workers;
    private final int many;

    /**
     * What an algorithm came to.
     *
     * @param peakToMean keys of the fullest worker beside the mean
     * @param joined part of the keys that moved when a worker joined
     * @param gone part of the keys that moved when one in the middle went; of jump the last, as no other can go
     * @param lookUpNanos processor time of a look-up among many workers
     * @param buildMicros processor time to begin with so many
     */
    record Row(Algorithm algorithm, double peakToMean, double joined, double gone, double lookUpNanos,
            double buildMicros) {}

    /**
     * A trial.
     *
     * @param workers among which keys are divided to see how even they are, and how many move
     * @param many among how many a worker is looked up
     */
    PlacementTrial(int keys, int workers, int many) {
        this.keys = new SplittableRandom(1).longs(keys).toArray();
        this.workers = workers;
        this.many = many;
    }

    /** The least that can move when a worker joins. */
    double leastJoined() {
        return 1.0 / (workers + 1);
    }

    /** The least that can move when a worker goes. */
    double leastGone() {
        return 1.0 / workers;
    }

    Row run(Algorithm algorithm) {
        Placement now = algorithm.place(workers);
        int[] before = place(now);
        int[] counts = new int[workers];
        for (int worker : before) {
            counts[worker]++;
        }
        int peak = java.util.Arrays.stream(counts).max().orElseThrow();
        Optional<Placement> less = now.without(workers / 2).or(() -> now.without(workers - 1));
        ProcessorTime time = new ProcessorTime();
        return new Row(algorithm, peak * (double) workers / keys.length, moved(before, now.grown()),
                moved(before, less.orElseThrow()), lookUp(algorithm.place(many), time), time.of(count -> {
                    for (int i = 0; i < count; i++) {
                        blackHole = algorithm.place(many).lookUp(i);
                    }
                }) / 1e3);
    }

    private double lookUp(Placement placement, ProcessorTime time) {
        return time.of(count -> {
            int sum = 0;
            for (int i = 0; i < count; i++) {
                sum += placement.lookUp(probes[i & (PROBES - 1)]);
            }
            blackHole = sum;
        });
    }

    /** So that nothing is left out because nobody needs it. */
    private static volatile int blackHole;

    private int[] place(Placement placement) {
        int[] owners = new int[keys.length];
        for (int i = 0; i < keys.length; i++) {
            owners[i] = placement.workerOf(keys[i]);
        }
        return owners;
    }

    private double moved(int[] before, Placement after) {
        int moved = 0;
        for (int i = 0; i < keys.length; i++) {
            moved += after.workerOf(keys[i]) == before[i] ? 0 : 1;
        }
        return (double) moved / keys.length;
    }
}
