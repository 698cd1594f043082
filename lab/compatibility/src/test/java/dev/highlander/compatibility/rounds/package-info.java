/** Tests a sharded Java Operator SDK operator while replicas are added, paused and killed. */
@NullMarked
package dev.highlander.compatibility.rounds;

import org.jspecify.annotations.NullMarked;
