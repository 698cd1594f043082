/**
 * The commands that run, inspect and administer the shard manager and its workers, and the one that labels objects for
 * operators in other languages.
 */
@NullMarked
package dev.highlander.app.shards;

import org.jspecify.annotations.NullMarked;
