/**
 * One cluster of several: which of them runs a tenant's workloads, when they share a store of leases.
 *
 * <p>In: the store, the policy for a cluster that falls silent, and whether this controller is the tenant's owner. Out: a {@link
 * dev.highlander.workloads.clusters.Stance}, which somebody else takes. Knows no workloads; {@code docs/controller/clusters.md} explains the protocol.
 */
@NullMarked
package dev.highlander.workloads.clusters;

import org.jspecify.annotations.NullMarked;
