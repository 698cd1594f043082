/**
 * A controller's way to the API server: direct reads, and the leader's writes, each of which {@link ApiWriter} fences.
 * Also its settings, its listener and the {@link Authority} under which it leads.
 */
@NullMarked
package dev.highlander.workloads.base.api;

import org.jspecify.annotations.NullMarked;
