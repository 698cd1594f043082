/**
 * Where a cluster keeps its objects, and how they are repaired: by {@code highlander store}, or by the servers
 * themselves after their database has lost changes.
 */
@NullMarked
package dev.highlander.server.store;

import org.jspecify.annotations.NullMarked;
