/**
 * The control plane as a whole, compared with what a real one does.
 *
 * <p>In come recordings of Kubernetes 1.32 and the names of its conformance behaviours; a cluster in this JVM, whose nodes only pretend, has
 * to arrive at the same states.
 */
@NullMarked
package dev.highlander.controlplane.conformance;

import org.jspecify.annotations.NullMarked;
