/** Clients speak to pods over a real connection, an API server and a node that runs processes. */
@NullMarked
package dev.highlander.app.node;

import org.jspecify.annotations.NullMarked;
