/**
 * The Spring Boot starter. Add {@link dev.highlander.spring.RunOnce} to a scheduled method to run it on one replica at
 * a time, or inject {@link dev.highlander.spring.Leadership} for leader election.
 */
@NullMarked
@Supported
package dev.highlander.spring;

import dev.highlander.ownership.Supported;
import org.jspecify.annotations.NullMarked;
