/** Tests of pod streams through a real connection, API server and process runtime. */
@NullMarked
package dev.highlander.app.node;

import org.jspecify.annotations.NullMarked;
