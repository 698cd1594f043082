/**
 * Affinity and tolerations with the same fields as in Kubernetes, so that they can be copied from a Deployment.
 * {@link dev.highlander.resources.schema.Binder} reads them, and they are rendered into pods unchanged.
 */
@NullMarked
package dev.highlander.resources.placement;

import org.jspecify.annotations.NullMarked;
