/** Ends the wait of a graceful stop. No API: it may change in any release. */
@NullMarked
package dev.highlander.app.internal.shutdown;

import org.jspecify.annotations.NullMarked;
