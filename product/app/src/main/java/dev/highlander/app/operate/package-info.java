/**
 * The everyday commands: they ask a running controller's console, on this machine or elsewhere.
 *
 * <p>In: a command line, and where the console is. Out: tables for people, JSON and YAML for programs, and an exit code: 0 done, 1 refused
 * or failed, 2 something must be mended first.
 */
@NullMarked
package dev.highlander.app.operate;

import org.jspecify.annotations.NullMarked;
