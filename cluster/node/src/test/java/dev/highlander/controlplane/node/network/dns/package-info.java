/** Tests of cluster DNS. */
@NullMarked
package dev.highlander.controlplane.node.network.dns;

import org.jspecify.annotations.NullMarked;
