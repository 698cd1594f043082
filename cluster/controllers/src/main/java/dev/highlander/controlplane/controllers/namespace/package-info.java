/**
 * The namespace controller: deletes all content of a terminating namespace, reports what remains in its conditions, and
 * then finalizes it.
 */
@NullMarked
package dev.highlander.controlplane.controllers.namespace;

import org.jspecify.annotations.NullMarked;
