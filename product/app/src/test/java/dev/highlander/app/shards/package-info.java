/** Tests of the shard commands and workers. */
@NullMarked
package dev.highlander.app.shards;

import org.jspecify.annotations.NullMarked;
