/** Prometheus metrics for requests and the store, under kube-apiserver's names where they exist. */
@NullMarked
package dev.highlander.controlplane.apiserver.metrics;

import org.jspecify.annotations.NullMarked;
