package dev.highlander.bench.shards;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Optional;

/**
 * AnchorHash (Mendelson, Vargaftik, Barabash, Lorenz, Keslassy and Orda, 2020), with the arrays of the paper's algorithm 3: minimal moves whoever goes, and a
 * few steps for a key. There can never be more workers than were thought of in the beginning; who joins takes the place of who went last.
 */
final class AnchorHash implements Placement {
    /** The paper's A: 0 for a worker that is there, else how many were left when it went. */
    private final int[] left;
    /** K: who took the place of one that went. */
    private final int[] successors;
    /** W: the workers that are there, in its first places. */
    private final int[] present;
    /** L: the place of each in {@link #present}. */
    private final int[] places;
    /** R: those that went, the last one first. */
    private final Deque<Integer> gone;
    private int count;

    private AnchorHash(int[] left, int[] successors, int[] present, int[] places, Deque<Integer> gone, int count) {
        this.left = left;
        this.successors = successors;
        this.present = present;
        this.places = places;
        this.gone = gone;
        this.count = count;
    }

    /** So many workers, with room for a tenth more. */
    static AnchorHash of(int workers) {
        int most = workers + Math.max(1, workers / 10);
        int[] numbers = new int[most];
        Arrays.setAll(numbers, worker -> worker);
        AnchorHash anchor = new AnchorHash(new int[most], numbers.clone(), numbers.clone(), numbers, new ArrayDeque<>(),
                workers);
        for (int worker = most - 1; worker >= workers; worker--) {
            anchor.left[worker] = worker;
            anchor.gone.push(worker);
        }
        return anchor;
    }

    private AnchorHash copy() {
        return new AnchorHash(left.clone(), successors.clone(), present.clone(), places.clone(),
                new ArrayDeque<>(gone), count);
    }

    @Override
    public int workerOf(long key) {
        int worker = Placement.below(key, left.length);
        while (left[worker] > 0) {
            int next = Placement.below(Placement.mix(key, worker), left[worker]);
            while (left[next] >= left[worker]) {
                next = successors[next];
            }
            worker = next;
        }
        return worker;
    }

    @Override
    public Placement grown() {
        AnchorHash more = copy();
        int worker = more.gone.pop();
        more.left[worker] = 0;
        more.places[more.present[more.count]] = more.count;
        more.successors[worker] = worker;
        more.present[more.places[worker]] = worker;
        more.count++;
        return more;
    }

    @Override
    public Optional<Placement> without(int worker) {
        AnchorHash less = copy();
        less.gone.push(worker);
        less.count--;
        int last = less.present[less.count];
        less.left[worker] = less.count;
        less.successors[worker] = last;
        less.present[less.places[worker]] = last;
        less.places[last] = less.places[worker];
        return Optional.of(less);
    }
}
