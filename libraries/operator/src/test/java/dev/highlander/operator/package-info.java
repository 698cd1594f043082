/** Tests in which time is moved by hand. */
@NullMarked
package dev.highlander.operator;

import org.jspecify.annotations.NullMarked;
