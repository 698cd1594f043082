/** Adds the guard to the objects of a manifest, and removes it. */
@NullMarked
package dev.highlander.workloads.injected.manifest;

import org.jspecify.annotations.NullMarked;
