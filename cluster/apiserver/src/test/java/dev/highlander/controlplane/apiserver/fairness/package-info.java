/** Tests of rate limiting and fair queuing. */
@NullMarked
package dev.highlander.controlplane.apiserver.fairness;

import org.jspecify.annotations.NullMarked;
