/** Types shared by the lab's packages. Not part of the API. */
@NullMarked
package dev.highlander.bench.internal;

import org.jspecify.annotations.NullMarked;
