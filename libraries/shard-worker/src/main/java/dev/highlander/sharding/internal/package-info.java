/**
 * Code that shard workers and the shard manager share. This package is not part of the API, and may change in any
 * release.
 */
@NullMarked
package dev.highlander.sharding.internal;

import org.jspecify.annotations.NullMarked;
