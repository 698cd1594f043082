/** ClusterRole aggregation, for {@code admin}, {@code edit}, {@code view} and user-defined roles. */
@NullMarked
package dev.highlander.controlplane.controllers.role;

import org.jspecify.annotations.NullMarked;
