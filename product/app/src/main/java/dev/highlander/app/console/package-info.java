/**
 * The way from a configuration to a console: whom it lets in, its certificate, and what it may tell the workload controller.
 *
 * <p>In: a configuration and a running controller. Out: what {@link dev.highlander.console.Console} is started with.
 */
@NullMarked
package dev.highlander.app.console;

import org.jspecify.annotations.NullMarked;
