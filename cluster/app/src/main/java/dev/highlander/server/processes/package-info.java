/**
 * The child processes of {@code up --controllers N} and {@code up --nodes N}: their command lines, restarts and logs.
 */
@NullMarked
package dev.highlander.server.processes;

import org.jspecify.annotations.NullMarked;
