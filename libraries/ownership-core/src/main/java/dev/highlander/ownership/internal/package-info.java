/** Code that Highlander's library modules share. This package is not part of the API, and may change in any release. */
@NullMarked
package dev.highlander.ownership.internal;

import org.jspecify.annotations.NullMarked;
