/** Tests. */
@NullMarked
package dev.highlander.controlplane.controllers.revision;

import org.jspecify.annotations.NullMarked;
