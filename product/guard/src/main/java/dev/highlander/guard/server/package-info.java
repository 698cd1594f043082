/**
 * A server's half of failover for host programs. {@link dev.highlander.guard.server.ServerGuard} is the entry. It holds one lease for each
 * pair of durations, which proves that the server's programs are dead once it is over, and takes each program's lock, which excludes a
 * second copy. Its files are in memory, so they outlive a crash of the server's process but not a reboot.
 */
@NullMarked
package dev.highlander.guard.server;

import org.jspecify.annotations.NullMarked;
