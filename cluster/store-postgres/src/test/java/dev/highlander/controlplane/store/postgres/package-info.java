/** Tests of the store on PostgreSQL, with real servers. */
@NullMarked
package dev.highlander.controlplane.store.postgres;

import org.jspecify.annotations.NullMarked;
