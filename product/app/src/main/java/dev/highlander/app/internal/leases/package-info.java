/** How short-lived commands connect to a lease store. Not part of the API. */
@NullMarked
package dev.highlander.app.internal.leases;

import org.jspecify.annotations.NullMarked;
