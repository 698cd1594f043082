/** Tests of jobs. */
@NullMarked
package dev.highlander.controlplane.controllers.job;

import org.jspecify.annotations.NullMarked;
