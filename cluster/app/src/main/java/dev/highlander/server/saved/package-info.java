/** The saved workloads, which every leader among the servers of a shared store runs. {@code SaveRule} decides when a server's files replace them. */
@NullMarked
package dev.highlander.server.saved;

import org.jspecify.annotations.NullMarked;
