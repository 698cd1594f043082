/** Details of the guard that several packages need. No API: anything here may change in any release. */
@NullMarked
package dev.highlander.workloads.guard.internal;

import org.jspecify.annotations.NullMarked;
