/** Tests. */
@NullMarked
package dev.highlander.sharding;

import org.jspecify.annotations.NullMarked;
