/**
 * Certificate signing requests: who may ask, approve and sign, and the signers that Kubernetes has built in.
 *
 * <p>In: requests as clients write and approve them. Out: certificates of the cluster's authority in their status.
 */
@NullMarked
package dev.highlander.controlplane.apiserver.certificates;

import org.jspecify.annotations.NullMarked;
