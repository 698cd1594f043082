/**
 * The informer cache: what the cluster holds, including the writes that its watches have not delivered yet.
 */
@NullMarked
package dev.highlander.workloads.pipeline.cache;

import org.jspecify.annotations.NullMarked;
