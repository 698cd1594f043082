/**
 * Reads keys and certificates in PEM, reloads them and other files when they change, and tells which hosts need no
 * TLS.
 *
 * <p>Shared by Highlander's own modules; not a supported API. It needs only the JDK, because Bouncy Castle is slow to
 * load.
 */
@NullMarked
package dev.highlander.tls;

import org.jspecify.annotations.NullMarked;
