/** Reads the configuration of images from their registries. No API: anything here may change in any release. */
@NullMarked
package dev.highlander.app.connect.registry;

import org.jspecify.annotations.NullMarked;
