/**
 * {@code highlander controller} and related commands: the singleton controller, its elector, and the console's view of
 * it.
 *
 * <p>In: a configuration and a Kubernetes client. Out: a controller that reconciles while it leads its tenant.
 */
@NullMarked
package dev.highlander.app.controller;

import org.jspecify.annotations.NullMarked;
