/** The settings by which control plane components elect their leader. No API: it may change in any release. */
@NullMarked
package dev.highlander.app.internal.election;

import org.jspecify.annotations.NullMarked;
