/**
 * Reaches a cluster: the clients of its API server, the pods of its controllers, and the election and health checks of
 * a component that runs in it.
 */
@NullMarked
package dev.highlander.app.connect;

import org.jspecify.annotations.NullMarked;
