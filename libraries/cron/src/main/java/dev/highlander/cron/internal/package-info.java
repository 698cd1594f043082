/** Code that Highlander's modules share. This package is not part of the API, and may change in any release. */
@NullMarked
package dev.highlander.cron.internal;

import org.jspecify.annotations.NullMarked;
