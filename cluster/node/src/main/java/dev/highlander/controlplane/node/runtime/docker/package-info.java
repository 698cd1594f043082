/**
 * The Docker runtime.
 *
 * <p>Containers are identified by their labels. The engine is the source of truth, and memory holds only caches. It
 * uses <a href="https://github.com/docker-java/docker-java">docker-java</a> except for exec and attach streams, because
 * that library cannot half-close stdin.
 */
@NullMarked
package dev.highlander.controlplane.node.runtime.docker;

import org.jspecify.annotations.NullMarked;
