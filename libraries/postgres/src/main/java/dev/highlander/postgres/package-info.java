/**
 * PostgreSQL support that the lease store and the object store share. It parses libpq connection strings, adds write
 * timeouts to sockets, reads PEM client keys, chooses a schema, and checks that a synchronous standby has confirmed a
 * commit.
 *
 * <p>Applications configure the stores, and do not use these classes directly.
 */
@NullMarked
package dev.highlander.postgres;

import org.jspecify.annotations.NullMarked;
