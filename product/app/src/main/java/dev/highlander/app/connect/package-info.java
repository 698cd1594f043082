/** Builds the clients by which every command reaches an API server over the network, with what the JDK's HTTP client lacks. */
@NullMarked
package dev.highlander.app.connect;

import org.jspecify.annotations.NullMarked;
