/**
 * Turns a snapshot into a plan. Pure: no client, clock or thread. The rules that all kinds share are here; each kind adds a strategy.
 */
@NullMarked
package dev.highlander.workloads.pipeline.plan;

import org.jspecify.annotations.NullMarked;
