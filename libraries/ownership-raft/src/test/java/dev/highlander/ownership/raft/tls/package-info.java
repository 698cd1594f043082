/** Tests with real TLS handshakes over loopback, changing files and a test clock. */
@NullMarked
package dev.highlander.ownership.raft.tls;

import org.jspecify.annotations.NullMarked;
