/** Tests. */
@NullMarked
package dev.highlander.sharding.health;

import org.jspecify.annotations.NullMarked;
