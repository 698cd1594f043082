/** Tests of the Raft commands and manifests. */
@NullMarked
package dev.highlander.app.raft;

import org.jspecify.annotations.NullMarked;
