/**
 * API discovery: the legacy and aggregated documents at {@code /api}, {@code /apis} and below. They are built from a
 * registry snapshot and cached with their ETags.
 */
@NullMarked
package dev.highlander.controlplane.apiserver.discovery;

import org.jspecify.annotations.NullMarked;
