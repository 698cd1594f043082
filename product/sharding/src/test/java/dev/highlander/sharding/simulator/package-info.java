/** Tests. */
@NullMarked
package dev.highlander.sharding.simulator;

import org.jspecify.annotations.NullMarked;
