/** Tests. */
@NullMarked
package dev.highlander.sharding.worker;

import org.jspecify.annotations.NullMarked;
