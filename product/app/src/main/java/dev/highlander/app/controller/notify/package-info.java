/** The command, the metrics and the wiring of notifications. No API: it may change in any release. */
@NullMarked
package dev.highlander.app.controller.notify;

import org.jspecify.annotations.NullMarked;
