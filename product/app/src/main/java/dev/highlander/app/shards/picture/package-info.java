/**
 * Who owns what, for people: what the commands {@code highlander shards} and the console's page of shards show.
 *
 * <p>In: ShardConfigs and ShardInstances as the API server has them. Out: a {@link dev.highlander.app.shards.picture.Division} of each config, what would
 * move if something changed, why a key is where it is, and what has happened. Nothing here writes.
 */
@NullMarked
package dev.highlander.app.shards.picture;

import org.jspecify.annotations.NullMarked;
