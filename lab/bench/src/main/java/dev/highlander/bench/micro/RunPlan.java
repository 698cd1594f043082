package dev.highlander.bench.micro;

import java.time.Duration;
import java.util.List;

/**
 * The settings of a JMH run.
 *
 * @param benchmarks regular expressions that select benchmarks by name; empty for all
 * @param forks the number of forked JVMs per benchmark; 0 to run in this JVM
 * @param warmUps the warm-up iterations per fork
 * @param rounds the measured iterations per fork
 * @param round the duration of an iteration
 * @param profilers the JMH profilers to enable
 */
public record RunPlan(List<String> benchmarks, int forks, int warmUps, int rounds, Duration round,
        List<String> profilers) {
    public RunPlan {
        benchmarks = List.copyOf(benchmarks);
        profilers = List.copyOf(profilers);
    }
}
