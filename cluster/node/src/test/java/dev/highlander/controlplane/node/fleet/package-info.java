/** Tests. */
@NullMarked
package dev.highlander.controlplane.node.fleet;

import org.jspecify.annotations.NullMarked;
