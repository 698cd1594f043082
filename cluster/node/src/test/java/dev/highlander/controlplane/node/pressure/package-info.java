@NullMarked
package dev.highlander.controlplane.node.pressure;

import org.jspecify.annotations.NullMarked;
