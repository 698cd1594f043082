/**
 * The read-only model behind {@code highlander shards} and the console's shards page.
 *
 * <p>In: ShardConfigs and ShardInstances as the API server has them. Out: a {@link Division} of each config, plans for
 * hypothetical changes, explanations of a key's owner, and recent events.
 */
@NullMarked
package dev.highlander.app.controller.shards;

import org.jspecify.annotations.NullMarked;
