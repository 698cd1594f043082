/**
 * How many workers there are to be.
 *
 * <p>In: load, queues and a figure of the user's own, turn by turn. Out: a number, with the reason. Pure: time is passed in.
 */
@NullMarked
package dev.highlander.sharding.scale;

import org.jspecify.annotations.NullMarked;
