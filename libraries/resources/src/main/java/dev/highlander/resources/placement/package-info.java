/**
 * Where pods may run and where they had better run, in Kubernetes' words and shape: what stands in a Deployment can be copied.
 *
 * <p>In: documents, read by {@link dev.highlander.resources.schema.Binder}. Out: records that the renderer writes back as they were.
 */
@NullMarked
package dev.highlander.resources.placement;

import org.jspecify.annotations.NullMarked;
