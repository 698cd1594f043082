/** Tests of the timeline. */
@NullMarked
package dev.highlander.controlplane.store.timeline;

import org.jspecify.annotations.NullMarked;
