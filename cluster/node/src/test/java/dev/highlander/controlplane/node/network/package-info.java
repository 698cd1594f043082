/** Tests of services on one machine. */
@NullMarked
package dev.highlander.controlplane.node.network;

import org.jspecify.annotations.NullMarked;
