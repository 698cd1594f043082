/**
 * The baseline of the API benchmark: a minimal server that shows how fast storing and serving objects can be.
 *
 * <p>It serves Kubernetes-style writes, gets, lists and watches over TLS and HTTP/1.1, using Jetty, virtual threads, a
 * sorted map and a journal with group commit. It has no validation, watch history, optimistic concurrency or recovery.
 */
@NullMarked
package dev.highlander.bench.bare;

import org.jspecify.annotations.NullMarked;
