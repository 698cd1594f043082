/**
 * Guards the pods of objects whose template has the label {@code highlander.plexobject.io/guard}.
 *
 * <p>{@code OwnerAdmission} checks such an object. The leader's {@code LabelReconciler} stores what its registries say, and provides the agent's rights.
 * {@code PodAdmission} guards each pod from what is stored. From there on the workload is treated as an injected one.
 */
@NullMarked
package dev.highlander.workloads.injected.label;

import org.jspecify.annotations.NullMarked;
