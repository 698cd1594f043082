/** Sessions before a store in memory, on a clock that the test moves. */
@NullMarked
package dev.highlander.ownership.session;

import org.jspecify.annotations.NullMarked;
