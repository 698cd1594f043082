package dev.highlander.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class DeliberateBreaksTest {
    private static final String CHANGELOG = """
            ## Unreleased
            ### Breaking
            - The flag --old is gone. Use --new.
            ### Added
            - The flag --new.
            ## 0.1.0
            ### Breaking
            - The flag --older is gone.
            """;
    private static final String REMOVAL = "up --old: removed";

    @Test
    void aBreakPassesWithItsEntryInTheChangelogOrIfNoPageShowsIt() {
        assertThat(problems("# a comment\n\ncommands\t" + REMOVAL + "\t--old is gone")).isEmpty();
        assertThat(problems("commands\t" + REMOVAL + "\tundocumented")).isEmpty();
    }

    @Test
    void aBreakFailsUnlessItIsRecordedForItsCheck() {
        assertThat(problems("routes\t" + REMOVAL + "\t--old is gone")).containsExactly("commands\t" + REMOVAL);
    }

    @Test
    void theEntryMustStandUnderBreakingOfTheNextRelease() {
        for (String entry : List.of("The flag --new", "--older is gone")) {
            assertThat(problems("commands\t" + REMOVAL + "\t" + entry)).singleElement().asString()
                    .contains("has no `" + entry + "` under Breaking");
        }
    }

    @Test
    void anOutdatedOrIncompleteRecordFails() {
        assertThat(problems("commands\tup --other: removed\tundocumented").getFirst()).contains("remove the line");
        assertThat(problems("commands\t" + REMOVAL).getFirst()).contains("with tabs between");
        assertThat(problems("commands\t" + REMOVAL + "\t").getFirst()).contains("with tabs between");
    }

    private static List<String> problems(String recorded) {
        return new DeliberateBreaks(recorded, CHANGELOG).problems("commands", List.of(REMOVAL));
    }
}
