/** Deletes Events an hour after their last occurrence, for API servers whose storage has no TTL. */
@NullMarked
package dev.highlander.controlplane.controllers.event;

import org.jspecify.annotations.NullMarked;
