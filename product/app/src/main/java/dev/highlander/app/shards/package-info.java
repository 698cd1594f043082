/**
 * The commands that run, inspect and administer shard workers. The manager's command is in the package {@code roles}.
 */
@NullMarked
package dev.highlander.app.shards;

import org.jspecify.annotations.NullMarked;
