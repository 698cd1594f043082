/** Adds the guard to the objects of a manifest, and removes it. No API: anything here may change in any release. */
@NullMarked
package dev.highlander.workloads.injected.manifest;

import org.jspecify.annotations.NullMarked;
