/** Tests of the webhook that labels objects at their birth. */
@NullMarked
package dev.highlander.app.labels;

import org.jspecify.annotations.NullMarked;
