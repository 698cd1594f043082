/**
 * Guards the pods of objects whose template has the label {@code highlander.plexobject.io/guard}.
 *
 * <p>{@code OwnerAdmission} checks such an object, and stores what its registries say. {@code PodAdmission} guards each pod from that. The leader's
 * {@code LabelReconciler} provides the agent's rights. From there on the workload is treated as an injected one.
 */
@NullMarked
package dev.highlander.workloads.internal.label;

import org.jspecify.annotations.NullMarked;
