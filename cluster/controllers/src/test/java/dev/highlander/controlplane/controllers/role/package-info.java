/** Roles that are made of others. */
@NullMarked
package dev.highlander.controlplane.controllers.role;

import org.jspecify.annotations.NullMarked;
