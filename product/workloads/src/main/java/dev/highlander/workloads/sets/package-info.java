/**
 * Persistent sets: a StatefulSet, whose stuck pods and outdated claims the leader repairs.
 */
@NullMarked
package dev.highlander.workloads.sets;

import org.jspecify.annotations.NullMarked;
