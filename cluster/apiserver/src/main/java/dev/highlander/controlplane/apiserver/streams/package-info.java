/**
 * The streaming subresources of pods: log, exec, attach and portforward. The API server relays them to the pod's node
 * through {@link dev.highlander.controlplane.apiserver.streams.NodeStreams}.
 */
@NullMarked
package dev.highlander.controlplane.apiserver.streams;

import org.jspecify.annotations.NullMarked;
