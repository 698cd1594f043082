/** Tests. */
@NullMarked
package dev.highlander.sharding.scale;

import org.jspecify.annotations.NullMarked;
