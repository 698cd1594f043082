/**
 * Container logs in the CRI format, rotated by size.
 *
 * <p>A runtime writes raw output, and {@link dev.highlander.controlplane.node.logs.LogStream} reads it with the options
 * of {@code kubectl logs}. The files survive an agent restart; a cursor file records how much raw output they contain.
 */
@NullMarked
package dev.highlander.controlplane.node.logs;

import org.jspecify.annotations.NullMarked;
