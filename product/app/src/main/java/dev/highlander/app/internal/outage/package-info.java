/** Finds a cluster's controllers for the estimate of an outage. No API: anything here may change in any release. */
@NullMarked
package dev.highlander.app.internal.outage;

import org.jspecify.annotations.NullMarked;
