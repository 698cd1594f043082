/** Has one type that a released signature names. No API: it may change in any release. */
@NullMarked
package dev.highlander.workloads.internal.label;

import org.jspecify.annotations.NullMarked;
