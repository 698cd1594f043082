package dev.highlander.controlplane.apiserver.differential;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Picks the recordings for {@link RecordedScenariosTest}: a few short ones that together show many kinds of response. */
final class Selection {
    private static final int SEEDS = 24;
    private static final int LONGEST = 12_000;
    private static final Pattern PARTICULARS = Pattern.compile("\"[^\"]*\"|\\S*[.\\[\\d]\\S*|\\S+ in body|\\{.*}");

    private final List<Candidate> candidates = new ArrayList<>();

    private record Candidate(String line, Set<String> features) {}

    void offer(Recording recording) throws IOException {
        String line = recording.line();
        if (line.length() > LONGEST) {
            return;
        }
        Set<String> features = new HashSet<>();
        List<Step> steps = recording.steps();
        for (int i = 0; i < recording.outcomes().size(); i++) {
            Outcome outcome = recording.outcomes().get(i);
            features.add(steps.get(i).action() + steps.get(i).subresource() + outcome.status()
                    + outcome.warnings().contains("rule") + outcome.owners().size());
            outcome.causes().forEach(
                    cause -> features
                            .add(PARTICULARS.matcher(cause.substring(cause.lastIndexOf("|Field") + 1)).replaceAll("")));
        }
        candidates.add(new Candidate(line, features));
    }

    /** The chosen lines. Each adds the most features to those before it. */
    String lines() {
        StringBuilder lines = new StringBuilder();
        for (int i = 0; i < SEEDS && !candidates.isEmpty(); i++) {
            Candidate best = candidates.stream().max(Comparator.comparingInt(candidate -> candidate.features.size()))
                    .orElseThrow();
            candidates.remove(best);
            candidates.forEach(other -> other.features.removeAll(best.features));
            lines.append(best.line);
        }
        return lines.toString();
    }
}
