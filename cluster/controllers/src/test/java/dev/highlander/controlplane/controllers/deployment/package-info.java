/** Tests. */
@NullMarked
package dev.highlander.controlplane.controllers.deployment;

import org.jspecify.annotations.NullMarked;
