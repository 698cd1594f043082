/** Tests of when the sequencer makes changes visible, using a log that the test can block. */
@NullMarked
package dev.highlander.controlplane.store.sequence;

import org.jspecify.annotations.NullMarked;
