/**
 * The servers of a cluster: how each is named and reached, what it checks of itself and of the others, and how
 * {@code highlander servers} drains or removes one.
 */
@NullMarked
package dev.highlander.server.servers;

import org.jspecify.annotations.NullMarked;
