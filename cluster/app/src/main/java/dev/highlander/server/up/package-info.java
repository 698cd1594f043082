/**
 * {@code highlander up}: a whole cluster and the singleton controller in one JVM.
 *
 * <p>Components start in dependency order, from the store to the console, and close in reverse.
 */
@NullMarked
package dev.highlander.server.up;

import org.jspecify.annotations.NullMarked;
