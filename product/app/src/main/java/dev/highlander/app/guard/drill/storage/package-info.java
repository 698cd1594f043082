/**
 * The drill of a storage class: can a node that was cut off still write after its volume has moved? It needs no
 * controller. {@link StorageDrill} lists the steps.
 */
@NullMarked
package dev.highlander.app.guard.drill.storage;

import org.jspecify.annotations.NullMarked;
