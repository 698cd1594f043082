@NullMarked
package dev.highlander.bench.workloads;

import org.jspecify.annotations.NullMarked;
