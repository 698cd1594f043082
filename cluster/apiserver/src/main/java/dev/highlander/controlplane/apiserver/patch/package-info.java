/**
 * JSON Patch (RFC 6902), JSON Merge Patch (RFC 7386) and strategic merge patch, as functions on JSON trees.
 *
 * <p>Strategic merge takes its merge keys from the schema. The caller must still decode and validate the result.
 */
@NullMarked
package dev.highlander.controlplane.apiserver.patch;

import org.jspecify.annotations.NullMarked;
