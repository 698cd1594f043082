/**
 * Serves admission webhooks, and keeps those of the guard's label reachable and trusted. What they decide is in
 * {@code workloads.injected.label}.
 */
@NullMarked
package dev.highlander.app.controller.admission;

import org.jspecify.annotations.NullMarked;
