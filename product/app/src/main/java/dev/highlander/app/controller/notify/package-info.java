/** The command, the metrics and the wiring of notifications. */
@NullMarked
package dev.highlander.app.controller.notify;

import org.jspecify.annotations.NullMarked;
