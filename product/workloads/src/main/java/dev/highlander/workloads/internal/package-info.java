/**
 * The singleton controller's reconciliation pipeline; {@code docs/internals/reconciliation.md} explains it. No API: anything here may change in any release.
 *
 * <p>The stages are {@code desired} and {@code cache}, {@code observe}, {@code plan}, {@code apply} and {@code status}. {@code process}, {@code cron},
 * {@code service} and {@code persistent} hold one strategy each, and {@code guard} reconciles the Leases of every kind, and of
 * {@code injected} workloads. This package wires them.
 */
@NullMarked
package dev.highlander.workloads.internal;

import org.jspecify.annotations.NullMarked;
