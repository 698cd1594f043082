/**
 * APIs that other servers serve ({@code APIService}): found, checked, told in discovery and asked on behalf of clients.
 *
 * <p>In: the APIServices as they are stored, and requests for what this server does not serve itself. Out: the other server's answers, and a
 * condition that says whether it is there.
 */
@NullMarked
package dev.highlander.controlplane.apiserver.aggregation;

import org.jspecify.annotations.NullMarked;
