/** Tests. */
@NullMarked
package dev.highlander.controlplane.controllers.daemon;

import org.jspecify.annotations.NullMarked;
