/** Tests. */
@NullMarked
package dev.highlander.controlplane.controllers.stateful;

import org.jspecify.annotations.NullMarked;
