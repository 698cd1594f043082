/**
 * Where the pods of a service are: endpoint slices, the older endpoints, and slices for endpoints that somebody writes by hand.
 *
 * <p>In come services, pods and nodes, out go {@code Endpoints} and {@code EndpointSlice} objects. What they should hold is worked out by
 * pure functions; the three controllers only read, ask them, and write.
 */
@NullMarked
package dev.highlander.controlplane.controllers.endpoint;

import org.jspecify.annotations.NullMarked;
