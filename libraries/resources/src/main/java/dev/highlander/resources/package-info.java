/**
 * The workload model: the four kinds, their specs, and their validation.
 *
 * <p>Config file entries and custom resource specs are read from {@link dev.highlander.resources.document.Value} trees
 * into immutable {@link dev.highlander.resources.Workload}s. The package makes no API calls and starts no threads.
 */
@NullMarked
package dev.highlander.resources;

import org.jspecify.annotations.NullMarked;
