/**
 * The history of a template: stateful sets and daemon sets keep each version of their pods' template as a {@code ControllerRevision}, so that
 * one can go back, and so that pods of two versions can stand side by side.
 *
 * <p>In come an owner and its template, out comes the revision that holds it now. {@link dev.highlander.controlplane.controllers.revision.Template}
 * reads and compares, {@link dev.highlander.controlplane.controllers.revision.Revisions} writes.
 */
@NullMarked
package dev.highlander.controlplane.controllers.revision;

import org.jspecify.annotations.NullMarked;
