/**
 * CRDs: their defaulting, validation and status, their conversion into served kinds, and the registry that holds those
 * kinds. Webhook conversion is supplied by the caller.
 */
@NullMarked
package dev.highlander.controlplane.apiserver.kinds.custom;

import org.jspecify.annotations.NullMarked;
