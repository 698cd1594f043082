/** The lifecycle interface of the built-in controllers, and the informers, client and clocks that they share. */
@NullMarked
package dev.highlander.controlplane.controllers.loop;

import org.jspecify.annotations.NullMarked;
