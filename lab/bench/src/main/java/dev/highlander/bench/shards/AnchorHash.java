package dev.highlander.bench.shards;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Optional;

/**
 * AnchorHash (Mendelson, Vargaftik, Barabash, Lorenz, Keslassy and Orda, 2020), with the arrays of the paper's
 * algorithm 3. Removing any worker moves the minimum number of keys, and a lookup takes a few steps. The capacity is
 * fixed at construction, and a new worker reuses the most recently removed bucket.
 */
final class AnchorHash implements Placement {
    /** The paper's A: 0 for an active worker, otherwise the number of workers left after its removal. */
    private final int[] left;
    /** K: the worker that replaced each removed one. */
    private final int[] successors;
    /** W: the active workers, at the start of the array. */
    private final int[] present;
    /** L: each worker's index in {@link #present}. */
    private final int[] places;
    /** R: the stack of removed workers. */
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

    /** Creates a placement with 10% spare capacity. */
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
