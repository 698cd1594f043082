/** Compares the throughput of Highlander's ShedLock provider with that of ShedLock's own providers. */
@NullMarked
package dev.highlander.bench.locks;

import org.jspecify.annotations.NullMarked;
