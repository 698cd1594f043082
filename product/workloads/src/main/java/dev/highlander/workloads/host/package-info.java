/** What the leader does for host programs because they run on servers: placement, and starts at boot. */
@NullMarked
package dev.highlander.workloads.host;

import org.jspecify.annotations.NullMarked;
