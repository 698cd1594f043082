/**
 * How fast the control plane's stores are, beside etcd.
 *
 * <p>In: {@link dev.highlander.bench.store.StoreBenchOptions}. Out: a {@link dev.highlander.bench.store.StoreReport} with creations, updates
 * and watches of each store. What is measured stands in {@link dev.highlander.bench.store.StoreExercise}, once for all of them.
 */
@NullMarked
package dev.highlander.bench.store;

import org.jspecify.annotations.NullMarked;
