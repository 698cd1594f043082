@NullMarked
package dev.highlander.bench.shards.faults;

import org.jspecify.annotations.NullMarked;
