/** Code that Highlander's library modules share. No API: it may change in any release. */
@NullMarked
package dev.highlander.ownership.internal;

import org.jspecify.annotations.NullMarked;
