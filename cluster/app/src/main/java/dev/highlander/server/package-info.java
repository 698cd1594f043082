/**
 * Wires a server: the embedded cluster and the singleton controller in one process. {@code up} has the commands, and
 * the other packages its features. This one fits the JVM to them.
 */
@NullMarked
package dev.highlander.server;

import org.jspecify.annotations.NullMarked;
