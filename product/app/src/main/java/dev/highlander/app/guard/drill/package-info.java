/** The failover drill, which needs only a kubeconfig. */
@NullMarked
package dev.highlander.app.guard.drill;

import org.jspecify.annotations.NullMarked;
