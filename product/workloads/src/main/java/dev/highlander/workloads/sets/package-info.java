/**
 * Services and persistent sets. A service is a Deployment whose pods the leader admits through a scheduling gate. A
 * persistent set is a StatefulSet, whose stuck pods and outdated claims the leader repairs.
 */
@NullMarked
package dev.highlander.workloads.sets;

import org.jspecify.annotations.NullMarked;
