/** How commands that work without a controller read the name of a workload. */
@NullMarked
package dev.highlander.app.internal.names;

import org.jspecify.annotations.NullMarked;
