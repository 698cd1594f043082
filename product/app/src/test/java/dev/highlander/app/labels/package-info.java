/** Tests of the webhook that labels objects at creation. */
@NullMarked
package dev.highlander.app.labels;

import org.jspecify.annotations.NullMarked;
