/** The gates of one pod under one claim, and the second object that holds an injected workload's standbys. No API. */
@NullMarked
package dev.highlander.guard.internal.pod;

import org.jspecify.annotations.NullMarked;
