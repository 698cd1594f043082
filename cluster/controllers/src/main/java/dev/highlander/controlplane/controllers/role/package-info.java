/** Roles that are made of others: {@code admin}, {@code edit}, {@code view} and those of users. In come cluster roles, out go their rules. */
@NullMarked
package dev.highlander.controlplane.controllers.role;

import org.jspecify.annotations.NullMarked;
