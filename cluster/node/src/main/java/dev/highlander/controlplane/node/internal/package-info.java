/** Parts of the node that other modules of Highlander use. They are no API. */
@NullMarked
package dev.highlander.controlplane.node.internal;

import org.jspecify.annotations.NullMarked;
