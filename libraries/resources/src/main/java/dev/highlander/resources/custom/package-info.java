/**
 * The custom resources of workloads. {@link dev.highlander.resources.custom.WorkloadResource} is their typed form for
 * clients. {@link dev.highlander.resources.custom.CustomResources#definitions()} generates the CRDs, including the
 * files in {@code deploy/crds}, from the records in {@link dev.highlander.resources}.
 */
@NullMarked
package dev.highlander.resources.custom;

import org.jspecify.annotations.NullMarked;
