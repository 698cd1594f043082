/**
 * The container runtime interface and its data types.
 *
 * <p>A runtime starts a fully resolved {@link dev.highlander.controlplane.node.runtime.Launch}, and reports container
 * states from its own persistent records. It knows nothing of the API server.
 */
@NullMarked
package dev.highlander.controlplane.node.runtime;

import org.jspecify.annotations.NullMarked;
