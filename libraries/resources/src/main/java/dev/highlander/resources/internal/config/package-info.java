/** The files of a configuration and their workloads. This package is not part of the API, and may change in any release. */
@NullMarked
package dev.highlander.resources.internal.config;

import org.jspecify.annotations.NullMarked;
