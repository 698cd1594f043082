/**
 * Informers: caches of API resources, kept up to date by list and watch. Controllers read from them and are triggered
 * by their events.
 *
 * <p>Start with {@link dev.highlander.reconcile.informer.Informers}, which builds an
 * {@link dev.highlander.reconcile.informer.Informer}. Events are decoded and passed to handlers on the thread that
 * receives them, so there is no extra thread or queue between an in-process API server and a controller's work queue.
 */
@NullMarked
package dev.highlander.reconcile.informer;

import org.jspecify.annotations.NullMarked;
