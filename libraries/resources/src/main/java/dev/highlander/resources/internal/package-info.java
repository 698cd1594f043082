/**
 * Checks of workloads that Highlander's modules share. This package is not part of the API, and may change in any
 * release.
 */
@NullMarked
package dev.highlander.resources.internal;

import org.jspecify.annotations.NullMarked;
