/**
 * Commands that run one control plane component each, as an ordinary client of the API server. Those that must not run
 * twice use leader election.
 */
@NullMarked
package dev.highlander.server.roles;

import org.jspecify.annotations.NullMarked;
