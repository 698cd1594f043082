/** Tests of the command line's shared parts. */
@NullMarked
package dev.highlander.app;

import org.jspecify.annotations.NullMarked;
