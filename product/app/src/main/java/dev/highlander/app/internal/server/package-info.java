/** The files by which {@code up} outlasts an invalid config file, and by which other commands find it. No API: it may change in any release. */
@NullMarked
package dev.highlander.app.internal.server;

import org.jspecify.annotations.NullMarked;
