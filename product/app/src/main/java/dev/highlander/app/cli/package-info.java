/** Support for long-running commands: parallel start-up, ordered shutdown, signals, output and exit codes. */
@NullMarked
package dev.highlander.app.cli;

import org.jspecify.annotations.NullMarked;
