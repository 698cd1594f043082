@NullMarked
package dev.highlander.app.internal.health;

import org.jspecify.annotations.NullMarked;
