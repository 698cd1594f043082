/** Code that Highlander's controllers share. This package is not part of the API, and may change in any release. */
@NullMarked
package dev.highlander.reconcile.internal;

import org.jspecify.annotations.NullMarked;
