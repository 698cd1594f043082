/** Opens the lease store that a configuration names, with its fence. */
@NullMarked
package dev.highlander.app.connect.stores;

import org.jspecify.annotations.NullMarked;
