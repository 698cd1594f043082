/**
 * JMH microbenchmarks of leases, the store, the API server's request path, controllers and key lookup.
 *
 * <p>The classes are public and not final because JMH subclasses them. {@code bench api} measures requests with
 * networking, TLS and concurrent clients.
 */
@NullMarked
package dev.highlander.bench.micro;

import org.jspecify.annotations.NullMarked;
