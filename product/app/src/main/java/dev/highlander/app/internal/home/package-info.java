/** Finds files in the user's home directory. No API: it may change in any release. */
@NullMarked
package dev.highlander.app.internal.home;

import org.jspecify.annotations.NullMarked;
