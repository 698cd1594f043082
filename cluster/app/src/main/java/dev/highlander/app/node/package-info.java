/** What connects the API server with its nodes. */
@NullMarked
package dev.highlander.app.node;

import org.jspecify.annotations.NullMarked;
