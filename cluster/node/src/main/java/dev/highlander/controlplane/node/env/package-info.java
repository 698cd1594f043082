/**
 * Resolves a container's environment variables and command line from its pod, ConfigMaps, Secrets and the downward API.
 */
@NullMarked
package dev.highlander.controlplane.node.env;

import org.jspecify.annotations.NullMarked;
