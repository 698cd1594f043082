/** The command that labels objects for operators in other languages, and the webhook that does so at creation. */
@NullMarked
package dev.highlander.app.labels;

import org.jspecify.annotations.NullMarked;
