/** Static pods, which a node runs from manifest files, and their mirror pods on the API server. */
@NullMarked
package dev.highlander.controlplane.node.manifest;

import org.jspecify.annotations.NullMarked;
