/**
 * Processes: one pod, and one more for each standby, which the controller creates and replaces itself.
 */
@NullMarked
package dev.highlander.workloads.process;

import org.jspecify.annotations.NullMarked;
