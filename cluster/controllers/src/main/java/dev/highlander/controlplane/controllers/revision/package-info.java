/**
 * ControllerRevisions, in which StatefulSets and DaemonSets keep each version of their pod template, for rollbacks and
 * rolling updates.
 *
 * <p>{@link dev.highlander.controlplane.controllers.revision.Template} converts and compares them, and {@link
 * dev.highlander.controlplane.controllers.revision.Revisions} writes them.
 */
@NullMarked
package dev.highlander.controlplane.controllers.revision;

import org.jspecify.annotations.NullMarked;
