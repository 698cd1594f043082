/** Simulations of the production elector, and mutation tests of the invariant checker. */
@NullMarked
package dev.highlander.ownership.simulator;

import org.jspecify.annotations.NullMarked;
