/**
 * A pod's volumes as host directories. Those projected from ConfigMaps, Secrets and pod fields are updated atomically.
 */
@NullMarked
package dev.highlander.controlplane.node.volume;

import org.jspecify.annotations.NullMarked;
