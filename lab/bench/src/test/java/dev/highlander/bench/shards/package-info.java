@NullMarked
package dev.highlander.bench.shards;

import org.jspecify.annotations.NullMarked;
