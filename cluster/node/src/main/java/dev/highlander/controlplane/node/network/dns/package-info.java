/**
 * Cluster DNS for names such as {@code web.default.svc.cluster.local}, following Kubernetes' DNS-based service
 * discovery specification 1.1. Other queries are forwarded to the host's name servers.
 */
@NullMarked
package dev.highlander.controlplane.node.network.dns;

import org.jspecify.annotations.NullMarked;
