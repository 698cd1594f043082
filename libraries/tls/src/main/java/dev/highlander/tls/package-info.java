/**
 * Reads keys and certificates in PEM, and files of tokens and passwords, reloads them when they change, and tells
 * which hosts need no TLS.
 *
 * <p>Shared by Highlander's own modules; not a supported API. It needs only the JDK, because Bouncy Castle is slow to
 * load.
 */
@NullMarked
package dev.highlander.tls;

import org.jspecify.annotations.NullMarked;
