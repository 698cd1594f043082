/** Tests that do what the Java Operator SDK does, in its order. */
@NullMarked
package dev.highlander.operator.sdk;

import org.jspecify.annotations.NullMarked;
