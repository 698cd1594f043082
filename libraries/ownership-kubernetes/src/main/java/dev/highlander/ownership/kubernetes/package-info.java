/**
 * The lease store that uses Kubernetes Lease objects, and is compatible with client-go. See
 * {@link dev.highlander.ownership.kubernetes.KubernetesLeaseStore}.
 */
@NullMarked
@Supported
package dev.highlander.ownership.kubernetes;

import dev.highlander.ownership.Supported;
import org.jspecify.annotations.NullMarked;
