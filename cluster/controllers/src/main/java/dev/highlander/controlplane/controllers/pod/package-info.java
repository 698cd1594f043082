/**
 * Pod garbage collection: removes pods on deleted nodes, unscheduled terminating pods, and terminated pods above a
 * threshold. They are force-deleted, because no kubelet will confirm the deletion.
 */
@NullMarked
package dev.highlander.controlplane.controllers.pod;

import org.jspecify.annotations.NullMarked;
