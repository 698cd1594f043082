@NullMarked
package dev.highlander.testkit.history;

import org.jspecify.annotations.NullMarked;
