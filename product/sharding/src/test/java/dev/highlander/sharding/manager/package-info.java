/** Tests. */
@NullMarked
package dev.highlander.sharding.manager;

import org.jspecify.annotations.NullMarked;
