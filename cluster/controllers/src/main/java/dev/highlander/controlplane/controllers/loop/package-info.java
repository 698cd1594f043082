/**
 * What a control loop is, and what all of them look at.
 *
 * <p>In come a client and clocks, out go local copies of the cluster that every loop shares. A loop is wired when it is made and acts from
 * its start to its end.
 */
@NullMarked
package dev.highlander.controlplane.controllers.loop;

import org.jspecify.annotations.NullMarked;
