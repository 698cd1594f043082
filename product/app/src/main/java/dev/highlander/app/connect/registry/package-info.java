/** Reads the configuration of images from their registries. */
@NullMarked
package dev.highlander.app.connect.registry;

import org.jspecify.annotations.NullMarked;
