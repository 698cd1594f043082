/** Carries out plans, and keeps the workloads' records. */
@NullMarked
package dev.highlander.workloads.pipeline.apply;

import org.jspecify.annotations.NullMarked;
