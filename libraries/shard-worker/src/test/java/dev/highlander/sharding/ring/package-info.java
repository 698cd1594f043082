/** Tests. */
@NullMarked
package dev.highlander.sharding.ring;

import org.jspecify.annotations.NullMarked;
