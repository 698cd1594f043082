/**
 * The records that the console serves, and the interfaces through which a controller provides them.
 *
 * <p>Start at {@link dev.highlander.console.model.StatusSource}. The JSON extends that of the Go controller, and
 * renames no field.
 */
@NullMarked
package dev.highlander.console.model;

import org.jspecify.annotations.NullMarked;
