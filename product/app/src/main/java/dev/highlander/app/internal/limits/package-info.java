/** The options that limit a server's host programs, and the check of a file against them. No API: it may change in any release. */
@NullMarked
package dev.highlander.app.internal.limits;

import org.jspecify.annotations.NullMarked;
