/** The keys that identify a cluster, and the renewal of the certificates that they sign. */
@NullMarked
package dev.highlander.server.keys;

import org.jspecify.annotations.NullMarked;
