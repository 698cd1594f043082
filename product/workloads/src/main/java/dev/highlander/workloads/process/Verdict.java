package dev.highlander.workloads.process;

import dev.highlander.resources.custom.Phase;

/**
 * What is to be done, and how that looks from outside.
 *
 * @param step the next thing to do
 * @param phase where the process stands
 * @param reason why, in one word for programs
 * @param message why, for people; may be empty
 * @deprecated The controller no longer uses it. Use {@link dev.highlander.workloads.WorkloadController}.
 */
@Deprecated(since = "0.3.0")
public record Verdict(Step step, Phase phase, String reason, String message) {}
