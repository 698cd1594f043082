/** Tests. */
@NullMarked
package dev.highlander.cron;

import org.jspecify.annotations.NullMarked;
