@NullMarked
package dev.highlander.app.shards.picture;

import org.jspecify.annotations.NullMarked;
