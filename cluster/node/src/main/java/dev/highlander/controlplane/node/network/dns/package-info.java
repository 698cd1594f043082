/**
 * Names of services and pods: {@code web.default.svc.cluster.local} and its like, by Kubernetes' specification of DNS-based service
 * discovery 1.1.
 *
 * <p>In: questions of the domain name system, services and their endpoint slices. Out: answers; what is not of the cluster is asked of the
 * machine's own name servers.
 */
@NullMarked
package dev.highlander.controlplane.node.network.dns;

import org.jspecify.annotations.NullMarked;
