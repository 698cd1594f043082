/**
 * Decoding, pruning, defaulting and validation of built-in and custom resources, driven by a compiled {@link
 * dev.highlander.controlplane.apiserver.schema.Schema}.
 *
 * <p>The result is a JSON tree and a list of field errors. This package is independent of verbs and storage.
 */
@NullMarked
package dev.highlander.controlplane.apiserver.schema;

import org.jspecify.annotations.NullMarked;
