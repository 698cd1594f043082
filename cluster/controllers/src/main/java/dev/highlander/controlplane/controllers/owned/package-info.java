/**
 * What controllers that own other objects have in common: whose an object is, how a pod comes from a template, how pods are told to come and
 * to go, and what their states mean.
 *
 * <p>Decisions are pure functions; {@link dev.highlander.controlplane.controllers.owned.PodWriter} and
 * {@link dev.highlander.controlplane.controllers.owned.Claims} write.
 */
@NullMarked
package dev.highlander.controlplane.controllers.owned;

import org.jspecify.annotations.NullMarked;
