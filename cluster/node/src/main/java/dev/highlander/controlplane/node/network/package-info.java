/**
 * Services on one machine: their addresses answer, their names are known, and containers are told of both.
 *
 * <p>In come services and endpoint slices, by an ordinary client of the API server; out go listeners on loopback that pass connections on to
 * pods, a name server, and for each pod variables and the files by which programs find names. What the machine does not allow is told
 * in a condition of the node.
 */
@NullMarked
package dev.highlander.controlplane.node.network;

import org.jspecify.annotations.NullMarked;
