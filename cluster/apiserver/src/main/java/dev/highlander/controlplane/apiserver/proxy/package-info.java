/**
 * The HTTP reverse proxy behind the {@code proxy} subresources of pods, Services and nodes, including protocol upgrades
 * and link rewriting.
 */
@NullMarked
package dev.highlander.controlplane.apiserver.proxy;

import org.jspecify.annotations.NullMarked;
