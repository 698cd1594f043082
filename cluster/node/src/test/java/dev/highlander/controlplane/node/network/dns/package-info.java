/** Tests of the cluster's names. */
@NullMarked
package dev.highlander.controlplane.node.network.dns;

import org.jspecify.annotations.NullMarked;
