/**
 * The everyday commands, which call a running controller's console.
 *
 * <p>In: a command line and the console's address. Out: a table, JSON or YAML, and an exit code: 0 for success, 1 for a
 * refusal or failure, 2 for a usage error.
 */
@NullMarked
package dev.highlander.app.operate;

import org.jspecify.annotations.NullMarked;
