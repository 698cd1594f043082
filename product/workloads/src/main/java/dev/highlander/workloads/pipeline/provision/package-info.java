/** Creates what the guard of a declared workload needs before its pods start: Leases, rights and entry points. */
@NullMarked
package dev.highlander.workloads.pipeline.provision;

import org.jspecify.annotations.NullMarked;
