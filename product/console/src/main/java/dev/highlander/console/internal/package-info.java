/** The routes and documents about workloads, which the console serves by HTTP and the CLI within its own process. Not part of the API. */
@NullMarked
package dev.highlander.console.internal;

import org.jspecify.annotations.NullMarked;
