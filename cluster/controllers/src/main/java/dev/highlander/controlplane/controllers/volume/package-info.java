/**
 * PersistentVolume binding, reclaiming, protection and local provisioning.
 *
 * <p>{@code ClaimPlan} and {@code VolumePlan} make the decisions, {@code Binding} orders the writes, and {@link
 * dev.highlander.controlplane.controllers.volume.VolumeController} applies them. {@link
 * dev.highlander.controlplane.controllers.volume.LocalVolumes} provisions volumes on each machine for its own node.
 */
@NullMarked
package dev.highlander.controlplane.controllers.volume;

import org.jspecify.annotations.NullMarked;
