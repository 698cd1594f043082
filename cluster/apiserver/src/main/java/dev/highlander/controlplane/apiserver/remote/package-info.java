/**
 * The API server's outgoing connections to webhooks and aggregated API servers: Service resolution, TLS trust and
 * connection reuse. Errors have Kubernetes' wording.
 */
@NullMarked
package dev.highlander.controlplane.apiserver.remote;

import org.jspecify.annotations.NullMarked;
