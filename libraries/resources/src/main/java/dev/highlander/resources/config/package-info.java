/**
 * Builds a controller's {@link dev.highlander.resources.config.HighlanderConfig} from flags, environment variables, a
 * file and defaults, in that order of precedence.
 *
 * <p>An invalid configuration is reported with the location of every problem. Passwords are held as
 * {@link dev.highlander.resources.config.Secret}s, which are never printed.
 */
@NullMarked
package dev.highlander.resources.config;

import org.jspecify.annotations.NullMarked;
