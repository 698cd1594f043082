/** Reads from the API server what the estimate of an outage needs, when somebody asks for one. */
@NullMarked
package dev.highlander.workloads.internal.outage;

import org.jspecify.annotations.NullMarked;
