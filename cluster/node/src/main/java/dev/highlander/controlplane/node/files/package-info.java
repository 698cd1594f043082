/** File operations that the node's components share. */
@NullMarked
package dev.highlander.controlplane.node.files;

import org.jspecify.annotations.NullMarked;
