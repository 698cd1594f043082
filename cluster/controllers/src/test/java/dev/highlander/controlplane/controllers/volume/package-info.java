/** Tests. */
@NullMarked
package dev.highlander.controlplane.controllers.volume;

import org.jspecify.annotations.NullMarked;
