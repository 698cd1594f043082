/** Tests of who runs a tenant's workloads, in virtual time. */
@org.jspecify.annotations.NullMarked
package dev.highlander.workloads.clusters;
