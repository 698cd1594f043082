/**
 * API errors in the form of Kubernetes' {@code Status} objects. An {@link
 * dev.highlander.controlplane.apiserver.status.ApiStatus} is thrown inside a {@link
 * dev.highlander.controlplane.apiserver.status.StatusException}.
 */
@NullMarked
package dev.highlander.controlplane.apiserver.status;

import org.jspecify.annotations.NullMarked;
