/**
 * The child processes of {@code up --controllers N} and {@code up --nodes N}: their command lines, restarts and logs.
 *
 * <p>No API: anything here may change in any release.
 */
@NullMarked
package dev.highlander.server.processes;

import org.jspecify.annotations.NullMarked;
