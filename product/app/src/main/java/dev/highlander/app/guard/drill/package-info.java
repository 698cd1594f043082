/** The failover drill, which needs only a kubeconfig. No API: anything here may change in any release. */
@NullMarked
package dev.highlander.app.guard.drill;

import org.jspecify.annotations.NullMarked;
