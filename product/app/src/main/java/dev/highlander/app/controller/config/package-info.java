/** How accepted config files become the workloads that a controller runs, and how {@code highlander reload} learns of that. */
@NullMarked
package dev.highlander.app.controller.config;

import org.jspecify.annotations.NullMarked;
