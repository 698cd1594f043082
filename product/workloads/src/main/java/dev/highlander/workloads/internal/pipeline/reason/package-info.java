/**
 * The reasons of conditions and events. No API.
 */
@NullMarked
package dev.highlander.workloads.internal.pipeline.reason;

import org.jspecify.annotations.NullMarked;
