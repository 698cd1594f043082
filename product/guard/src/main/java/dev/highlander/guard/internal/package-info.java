/** The gate's binary and its notifications. No API: these types may change in any release. */
@NullMarked
package dev.highlander.guard.internal;

import org.jspecify.annotations.NullMarked;
