/**
 * Builds a {@link dev.highlander.controlplane.apiserver.kinds.Kind} for every built-in resource and version from JSON
 * data files. Validation and defaulting code comes from {@code kinds.rules}, and table printers from
 * {@code kinds.print}.
 */
@NullMarked
package dev.highlander.controlplane.apiserver.kinds.builtin;

import org.jspecify.annotations.NullMarked;
