/** mTLS between Raft nodes, with certificates and keys that are reloaded when their files change. */
@NullMarked
package dev.highlander.ownership.raft.tls;

import org.jspecify.annotations.NullMarked;
