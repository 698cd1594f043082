/** The commands for shards: workers, and what is asked of them. The manager's command is a part of the control plane like others. */
@NullMarked
package dev.highlander.app.shards;

import org.jspecify.annotations.NullMarked;
