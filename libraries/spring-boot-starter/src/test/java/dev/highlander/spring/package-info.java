/** Tests. */
@NullMarked
package dev.highlander.spring;

import org.jspecify.annotations.NullMarked;
