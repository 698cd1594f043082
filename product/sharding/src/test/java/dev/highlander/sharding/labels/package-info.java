/** Tests of label-based sharding. */
@NullMarked
package dev.highlander.sharding.labels;

import org.jspecify.annotations.NullMarked;
