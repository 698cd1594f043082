/** {@code highlander doctor}: a controller's configuration comes in, findings with remedies go out. One class for each check. */
@NullMarked
package dev.highlander.app.doctor;

import org.jspecify.annotations.NullMarked;
