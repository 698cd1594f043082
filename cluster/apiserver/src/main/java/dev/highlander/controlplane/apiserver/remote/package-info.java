/**
 * Servers that the API server asks itself: webhooks, and those behind aggregated APIs.
 *
 * <p>In: where they are, by a URL or a service, and which authorities vouch for them. Out: connections that are kept alive, answers, or what
 * went wrong in Kubernetes' words.
 */
@NullMarked
package dev.highlander.controlplane.apiserver.remote;

import org.jspecify.annotations.NullMarked;
