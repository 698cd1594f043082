/**
 * A small framework for Kubernetes controllers: a work queue, workers, backoff, expectations and an event recorder.
 *
 * <p>Informers, or any other code, add keys to a {@link dev.highlander.reconcile.Controller}. It calls a
 * {@link dev.highlander.reconcile.Reconciler} for each key, never concurrently for the same one.
 */
@NullMarked
package dev.highlander.reconcile;

import org.jspecify.annotations.NullMarked;
