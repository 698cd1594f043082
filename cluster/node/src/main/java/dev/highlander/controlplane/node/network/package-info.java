/**
 * Service networking on one machine: a userspace proxy for cluster IPs, node ports and host ports, a DNS server, and
 * each pod's service variables and DNS files. A Node condition reports what the machine does not permit.
 */
@NullMarked
package dev.highlander.controlplane.node.network;

import org.jspecify.annotations.NullMarked;
