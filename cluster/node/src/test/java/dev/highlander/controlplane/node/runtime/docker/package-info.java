/** Tests of the Docker runtime. */
@NullMarked
package dev.highlander.controlplane.node.runtime.docker;

import org.jspecify.annotations.NullMarked;
