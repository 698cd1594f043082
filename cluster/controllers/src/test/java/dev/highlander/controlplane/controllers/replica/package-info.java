/** Tests. */
@NullMarked
package dev.highlander.controlplane.controllers.replica;

import org.jspecify.annotations.NullMarked;
