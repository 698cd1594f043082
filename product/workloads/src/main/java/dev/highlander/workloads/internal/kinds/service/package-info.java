/**
 * Services: a Deployment whose pods the leader admits through a scheduling gate.
 */
@NullMarked
package dev.highlander.workloads.internal.kinds.service;

import org.jspecify.annotations.NullMarked;
