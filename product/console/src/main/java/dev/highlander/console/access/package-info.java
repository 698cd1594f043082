/**
 * Who may come in, and what for.
 *
 * <p>In: files with tokens, and what a request shows of itself: a bearer token, a client certificate, or the session that a browser was given
 * for a token. Out: a {@link dev.highlander.console.access.Role}, or none.
 */
@NullMarked
package dev.highlander.console.access;

import org.jspecify.annotations.NullMarked;
