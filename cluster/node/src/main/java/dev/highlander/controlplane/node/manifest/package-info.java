/**
 * Static pods: in come the files of a folder, out go pods that belong to the node and to nobody else, and their mirrors on the API server.
 */
@NullMarked
package dev.highlander.controlplane.node.manifest;

import org.jspecify.annotations.NullMarked;
