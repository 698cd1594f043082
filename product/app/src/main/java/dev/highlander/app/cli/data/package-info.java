/**
 * What a controller and the commands know of this machine's {@code up}: its data directory, and the files by which it
 * is found and outlasts an invalid config file.
 */
@NullMarked
package dev.highlander.app.cli.data;

import org.jspecify.annotations.NullMarked;
