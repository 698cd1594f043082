/** Tests. */
@NullMarked
package dev.highlander.shedlock;

import org.jspecify.annotations.NullMarked;
