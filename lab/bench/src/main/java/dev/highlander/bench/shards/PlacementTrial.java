package dev.highlander.bench.shards;

import java.util.SplittableRandom;

/** Measures each placement algorithm's balance, lookup time, and key movement when a worker joins or leaves. */
final class PlacementTrial {
    private static final int PROBES = 1 << 14;

    private final long[] keys;
    private final long[] probes = new SplittableRandom(2).longs(PROBES).toArray();
    private final int workers;
    private final int many;

    /**
     * One algorithm's results.
     *
     * @param peakToMean the most loaded worker's keys, divided by the mean
     * @param joined the fraction of keys that moved when a worker joined
     * @param gone the fraction that moved when the middle worker left
     * @param lookUpNanos the CPU time of a lookup
     * @param buildMicros the CPU time to build the placement
     */
    record Row(Algorithm algorithm, double peakToMean, double joined, double gone, double lookUpNanos,
            double buildMicros) {}

    /**
     * Creates a trial.
     *
     * @param workers the number of workers for measuring balance and movement
     * @param many the number of workers for measuring lookup and build time
     */
    PlacementTrial(int keys, int workers, int many) {
        this.keys = new SplittableRandom(1).longs(keys).toArray();
        this.workers = workers;
        this.many = many;
    }

    Row run(Algorithm algorithm) {
        Placement now = algorithm.place(workers);
        int[] before = place(now);
        int[] counts = new int[workers];
        for (int worker : before) {
            counts[worker]++;
        }
        int peak = java.util.Arrays.stream(counts).max().orElseThrow();
        Placement less = now.without(workers / 2);
        CpuTimer time = new CpuTimer();
        return new Row(algorithm, peak * (double) workers / keys.length, moved(before, now.grown()),
                moved(before, less), lookUp(algorithm.place(many), time), time.of(count -> {
                    for (int i = 0; i < count; i++) {
                        blackHole = algorithm.place(many).lookUp(i);
                    }
                }) / 1e3);
    }

    private double lookUp(Placement placement, CpuTimer time) {
        return time.of(count -> {
            int sum = 0;
            for (int i = 0; i < count; i++) {
                sum += placement.lookUp(probes[i & (PROBES - 1)]);
            }
            blackHole = sum;
        });
    }

    /** Prevents dead-code elimination. */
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
