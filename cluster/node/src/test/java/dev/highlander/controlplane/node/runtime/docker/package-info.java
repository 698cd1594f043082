/** A Docker engine, if the machine has one or may run one. */
@NullMarked
package dev.highlander.controlplane.node.runtime.docker;

import org.jspecify.annotations.NullMarked;
