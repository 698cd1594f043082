/** The network requests of probes and hooks, which the agent makes as the kubelet would. No API: these types may change in any release. */
@NullMarked
package dev.highlander.guard.internal.probe;

import org.jspecify.annotations.NullMarked;
