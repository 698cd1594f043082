/** Formats the log. No API: it may change in any release. */
@NullMarked
package dev.highlander.app.internal.log;

import org.jspecify.annotations.NullMarked;
