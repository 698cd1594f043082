/** {@code highlander raft}: the commands that inspect and administer a Raft group. */
@NullMarked
package dev.highlander.app.raft;

import org.jspecify.annotations.NullMarked;
