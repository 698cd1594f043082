/** Connects the API server to its nodes, and opens their runtimes. */
@NullMarked
package dev.highlander.server.node;

import org.jspecify.annotations.NullMarked;
