/** Tests of shards with everything that a worker may do, and as whole processes. */
@NullMarked
package dev.highlander.app.shards;

import org.jspecify.annotations.NullMarked;
