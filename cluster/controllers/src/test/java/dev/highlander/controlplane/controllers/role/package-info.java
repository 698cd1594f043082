/** Tests of ClusterRole aggregation. */
@NullMarked
package dev.highlander.controlplane.controllers.role;

import org.jspecify.annotations.NullMarked;
