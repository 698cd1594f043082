/**
 * Derives both parsing and CRD schemas from records. Each component's {@link dev.highlander.resources.schema.Field}
 * annotation drives the validation in {@link dev.highlander.resources.schema.Binder} and the OpenAPI schema from
 * {@link dev.highlander.resources.schema.JsonSchema}. The package is independent of the workload types.
 */
@NullMarked
package dev.highlander.resources.schema;

import org.jspecify.annotations.NullMarked;
