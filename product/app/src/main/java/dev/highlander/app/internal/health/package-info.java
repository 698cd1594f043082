/** The liveness and readiness endpoints of the shard manager and its workers. */
@NullMarked
package dev.highlander.app.internal.health;

import org.jspecify.annotations.NullMarked;
