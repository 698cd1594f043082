/**
 * HTTP through the API server to pods, services and nodes: the {@code proxy} subresources.
 *
 * <p>In: an exchange and where it is meant to go. Out: what is there answers, as if the client had asked it directly.
 */
@NullMarked
package dev.highlander.controlplane.apiserver.proxy;

import org.jspecify.annotations.NullMarked;
