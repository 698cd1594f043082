/**
 * The built-in admission plugins, which mutate or reject writes.
 *
 * <p>Plugins read other objects through a {@link dev.highlander.controlplane.apiserver.cluster.ClusterReader}, and do
 * not write to the store.
 */
@NullMarked
package dev.highlander.controlplane.apiserver.admission;

import org.jspecify.annotations.NullMarked;
