/**
 * Containers of a Docker engine on this machine.
 *
 * <p>In: a launch. Out: containers whose labels say what they are; the engine's word is the truth, and memory holds nothing that could not
 * be asked again. What <a href="https://github.com/docker-java/docker-java">docker-java</a> does is left to it; only streams with an end of
 * their own input it does not know, so these are spoken here.
 */
@NullMarked
package dev.highlander.controlplane.node.runtime.docker;

import org.jspecify.annotations.NullMarked;
