/** Tests of what endpoints and slices hold. */
@NullMarked
package dev.highlander.controlplane.controllers.endpoint;

import org.jspecify.annotations.NullMarked;
