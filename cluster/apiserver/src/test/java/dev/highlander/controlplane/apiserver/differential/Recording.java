package dev.highlander.controlplane.apiserver.differential;

import dev.highlander.controlplane.apiserver.json.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/**
 * What kube-apiserver answered to the scenario of one seed: a line of a {@code .jsonl} file.
 *
 * @param requests a hash of the steps, which tells whether the seed still generates them
 */
record Recording(long seed, int requests, List<Outcome> outcomes) {
    static Recording of(long seed, ScenarioRunner runner) throws IOException {
        List<Step> steps = Scenario.steps(seed);
        return new Recording(seed, steps.toString().hashCode(), runner.run(Scenario.name(seed), steps));
    }

    static Recording parse(String line) {
        try {
            return Json.mapper().readValue(line, Recording.class);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String line() throws IOException {
        return Json.mapper().writeValueAsString(this) + "\n";
    }

    List<Step> steps() {
        List<Step> steps = Scenario.steps(seed);
        if (steps.toString().hashCode() != requests) {
            throw new IllegalStateException("seed " + seed + " generates other requests than were recorded; "
                    + "record it again with scripts/differential");
        }
        return steps;
    }
}
