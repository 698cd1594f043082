/** What the embedded cluster needs of the store beyond its API. */
@NullMarked
package dev.highlander.controlplane.store.postgres.internal;

import org.jspecify.annotations.NullMarked;
