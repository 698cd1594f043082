/** Types that the lab's packages share, and that no release promises to keep. */
@NullMarked
package dev.highlander.bench.internal;

import org.jspecify.annotations.NullMarked;
