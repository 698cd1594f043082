/**
 * The API aggregation layer. It proxies requests to the servers that {@code APIService}s name, checks their
 * availability and adds their resources to discovery.
 */
@NullMarked
package dev.highlander.controlplane.apiserver.aggregation;

import org.jspecify.annotations.NullMarked;
