/** The throughput of Highlander's ShedLock provider beside ShedLock's own. */
@NullMarked
package dev.highlander.bench.locks;

import org.jspecify.annotations.NullMarked;
