/**
 * The differential test: valid objects of built-in kinds are mutated by a seed, and custom resources are generated with their
 * schemas; both are sent to this API server and to a real one.
 *
 * <p>{@code scripts/differential} runs it. The real server's verdicts on a selection of cases are recorded, and replayed in every build.
 */
@NullMarked
package dev.highlander.controlplane.apiserver.differential;

import org.jspecify.annotations.NullMarked;
