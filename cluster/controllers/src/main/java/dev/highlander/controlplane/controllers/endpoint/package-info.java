/**
 * The EndpointSlice, Endpoints and EndpointSlice mirroring controllers.
 *
 * <p>They derive a Service's endpoints from its pods and their nodes. Pure functions compute the desired objects, and
 * the controllers only read and write.
 */
@NullMarked
package dev.highlander.controlplane.controllers.endpoint;

import org.jspecify.annotations.NullMarked;
