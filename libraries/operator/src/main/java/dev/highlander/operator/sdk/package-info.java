/** For operators written with the Java Operator SDK, which must be on the class path. */
@NullMarked
@Supported
package dev.highlander.operator.sdk;

import dev.highlander.ownership.Supported;
import org.jspecify.annotations.NullMarked;
