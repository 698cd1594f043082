/**
 * How config files become the workloads that a controller runs: reloads, and the comparison with the files of its
 * peers.
 */
@NullMarked
package dev.highlander.app.controller.config;

import org.jspecify.annotations.NullMarked;
