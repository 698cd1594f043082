/** What the node and the process runtime share about a start. No API. */
@NullMarked
package dev.highlander.controlplane.node.runtime.internal;

import org.jspecify.annotations.NullMarked;
