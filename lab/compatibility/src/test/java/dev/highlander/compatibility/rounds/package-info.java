/** An operator of Java Operator SDK of which all replicas act, while they are added, stopped and killed. */
@NullMarked
package dev.highlander.compatibility.rounds;

import org.jspecify.annotations.NullMarked;
