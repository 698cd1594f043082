/** The renewal of a node's certificate, as the API server and the node agent share it. */
@NullMarked
package dev.highlander.controlplane.apiserver.internal.renewal;

import org.jspecify.annotations.NullMarked;
