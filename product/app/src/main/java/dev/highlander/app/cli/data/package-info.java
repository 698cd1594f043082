/**
 * What a controller and the commands know of this machine's {@code up}: its server, and the files by which it outlasts
 * an invalid config file and is found. No API: it may change in any release.
 */
@NullMarked
package dev.highlander.app.cli.data;

import org.jspecify.annotations.NullMarked;
