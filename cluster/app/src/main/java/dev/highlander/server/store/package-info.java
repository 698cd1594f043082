/**
 * Where a cluster keeps its objects, and how they are repaired: by {@code highlander store}, or by the servers
 * themselves after their database has lost changes.
 *
 * <p>No API: anything here may change in any release.
 */
@NullMarked
package dev.highlander.server.store;

import org.jspecify.annotations.NullMarked;
