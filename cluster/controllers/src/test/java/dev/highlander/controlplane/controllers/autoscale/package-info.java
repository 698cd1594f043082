@NullMarked
package dev.highlander.controlplane.controllers.autoscale;

import org.jspecify.annotations.NullMarked;
