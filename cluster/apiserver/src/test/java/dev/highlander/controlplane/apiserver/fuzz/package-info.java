/**
 * Tests a complete API server over TLS with thousands of seeded, mutated requests, and with clients that are slow,
 * half-closed or never read.
 */
@NullMarked
package dev.highlander.controlplane.apiserver.fuzz;

import org.jspecify.annotations.NullMarked;
