/**
 * Persistent sets: a StatefulSet, whose stuck pods and outdated claims the leader repairs.
 */
@NullMarked
package dev.highlander.workloads.internal.kinds.persistent;

import org.jspecify.annotations.NullMarked;
