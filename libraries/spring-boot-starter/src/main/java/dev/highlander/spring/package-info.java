/** For Spring Boot applications: {@link dev.highlander.spring.RunOnce} on scheduled methods, and {@link dev.highlander.spring.Leadership}. */
@NullMarked
@Supported
package dev.highlander.spring;

import dev.highlander.ownership.Supported;
import org.jspecify.annotations.NullMarked;
