/**
 * Authentication and authorization for the console.
 *
 * <p>Maps a request's bearer token, client certificate or session cookie to a
 * {@link dev.highlander.console.access.Role}.
 */
@NullMarked
package dev.highlander.console.access;

import org.jspecify.annotations.NullMarked;
