/**
 * The built-in controllers of kube-controller-manager, in one subpackage each.
 *
 * <p>They read from shared informers and interact only through the API server. {@code Controllers} starts and stops
 * them together.
 */
@NullMarked
package dev.highlander.controlplane.controllers;

import org.jspecify.annotations.NullMarked;
