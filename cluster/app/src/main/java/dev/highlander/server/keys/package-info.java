/**
 * The keys that identify a cluster, and the renewal of the certificates that they sign.
 *
 * <p>No API: anything here may change in any release.
 */
@NullMarked
package dev.highlander.server.keys;

import org.jspecify.annotations.NullMarked;
