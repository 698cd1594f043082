/** Checks of workloads that Highlander's modules share. No API: it may change in any release. */
@NullMarked
package dev.highlander.resources.internal;

import org.jspecify.annotations.NullMarked;
