/**
 * Reads keys and certificates in PEM, and reloads them when their files change.
 *
 * <p>Shared by Highlander's own modules; not a supported API. It needs only the JDK, because Bouncy Castle would add a
 * second to every start.
 */
@NullMarked
package dev.highlander.tls;

import org.jspecify.annotations.NullMarked;
