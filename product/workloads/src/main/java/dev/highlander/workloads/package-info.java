/**
 * The singleton controller, in six floors. A package uses only lower floors, and packages on one floor do not know each
 * other. From the ground:
 *
 * <ol>
 * <li>{@code base}
 * <li>{@code guard}
 * <li>{@code pipeline}, {@code clusters}
 * <li>{@code cron}, {@code process}, {@code sets}, {@code injected}
 * <li>{@code host}, {@code report}
 * <li>{@code controller}
 * </ol>
 *
 * <p>{@code docs/internals/reconciliation.md} follows a workload through them.
 */
@NullMarked
package dev.highlander.workloads;

import org.jspecify.annotations.NullMarked;
