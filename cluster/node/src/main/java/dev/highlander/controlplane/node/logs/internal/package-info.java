/** Serves the archived logs of host programs. It is no API. */
@NullMarked
package dev.highlander.controlplane.node.logs.internal;

import org.jspecify.annotations.NullMarked;
