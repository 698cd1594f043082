/**
 * Persistent volumes: claims get a volume that fits, and volumes go on to their next life when their claim is gone.
 *
 * <p>In come claims, volumes and storage classes, out come the writes that bind them:
 * {@link dev.highlander.controlplane.controllers.volume.ClaimPlan} and {@link dev.highlander.controlplane.controllers.volume.VolumePlan} decide,
 * {@link dev.highlander.controlplane.controllers.volume.Binding} says in which order the two sides are written, and
 * {@link dev.highlander.controlplane.controllers.volume.VolumeController} carries out.
 * {@link dev.highlander.controlplane.controllers.volume.LocalVolumes} makes volumes on demand, on each machine for its own node.
 */
@NullMarked
package dev.highlander.controlplane.controllers.volume;

import org.jspecify.annotations.NullMarked;
