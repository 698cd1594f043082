/**
 * Connects the console to a controller: authentication, TLS and workload commands.
 *
 * <p>In: a configuration and a running controller. Out: the arguments for starting {@link
 * dev.highlander.console.Console}.
 */
@NullMarked
package dev.highlander.app.controller.console;

import org.jspecify.annotations.NullMarked;
