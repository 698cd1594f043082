@NullMarked
package dev.highlander.app.console;

import org.jspecify.annotations.NullMarked;
