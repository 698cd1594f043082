/**
 * Compatibility tests that run unmodified Kubernetes client libraries, operators and tools against
 * {@code highlander up}.
 */
@NullMarked
package dev.highlander.compatibility;

import org.jspecify.annotations.NullMarked;
