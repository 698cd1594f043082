/**
 * Shared code of the workload controllers: owner references and adoption, creating and deleting pods, and pod status
 * predicates.
 *
 * <p>Only {@link dev.highlander.controlplane.controllers.owned.PodWriter} and {@link
 * dev.highlander.controlplane.controllers.owned.Claims} write to the API server.
 */
@NullMarked
package dev.highlander.controlplane.controllers.owned;

import org.jspecify.annotations.NullMarked;
