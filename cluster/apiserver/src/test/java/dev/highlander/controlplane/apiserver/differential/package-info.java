/**
 * The differential test: valid objects are mutated by a seed and sent to this API server and to a real one.
 *
 * <p>{@code scripts/differential} runs it. The real server's verdicts on a selection of cases are recorded, and replayed in every build.
 */
@NullMarked
package dev.highlander.controlplane.apiserver.differential;

import org.jspecify.annotations.NullMarked;
