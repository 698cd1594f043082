/** What every command needs: errors, options, tables, logging, signals, and an ordered start and shutdown. */
@NullMarked
package dev.highlander.app.cli;

import org.jspecify.annotations.NullMarked;
