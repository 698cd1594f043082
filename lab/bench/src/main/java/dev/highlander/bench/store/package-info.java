/**
 * The store benchmark, which compares the API server's storage backends with etcd.
 *
 * <p>{@link dev.highlander.bench.store.StoreExercise} defines the creates, updates and watches that run against each
 * store. The result is a {@link dev.highlander.bench.store.StoreReport}.
 */
@NullMarked
package dev.highlander.bench.store;

import org.jspecify.annotations.NullMarked;
