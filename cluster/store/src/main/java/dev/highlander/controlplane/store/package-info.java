/**
 * A multi-version store of encoded documents with etcd's semantics.
 *
 * <p>Each {@link dev.highlander.controlplane.store.Change} is a compare-and-swap on one key and gets the next revision.
 * Readers use an immutable {@link dev.highlander.controlplane.store.View} of a revision, or follow changes with a
 * {@link dev.highlander.controlplane.store.Watch}. The store does not depend on Kubernetes, HTTP or JSON.
 */
@NullMarked
package dev.highlander.controlplane.store;

import org.jspecify.annotations.NullMarked;
