package dev.highlander.server.saved;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SaveRuleTest {
    /** Each history has edits, late copies, rollbacks, outages, failed and refused saves, joins and changes of leaders. */
    @Test
    void onlyDeploymentsChangeWhatIsSavedAndTheSameFilesEverywhereWin(@TempDir Path folder) throws IOException {
        int refusals = 0;
        for (int seed = 0; seed < Integer.getInteger("highlander.seeds", 12); seed++) {
            try (DeploymentHistory history = new DeploymentHistory(seed, folder.resolve("seed-" + seed))) {
                history.run();
                refusals += history.refusals();
            } catch (AssertionError e) {
                throw new AssertionError("seed " + seed, e);
            }
        }
        assertThat(refusals).as("refused saves").isPositive();
    }

    @Test
    void filesThatChangedTogetherAreNotSavedIfOneWasOutdated() {
        SaveRule rule = new SaveRule(files("1", "2"), files("3", "3"), files("1", "1"), true, true,
                List.of(peer(files("1", "2"), true)));
        assertThat(rule.decide(Set.of())).isEmpty();
        assertThat(rule.decide(Set.of("shop.yaml")))
                .contains(new SaveRule.Save(Set.of("blog.yaml", "shop.yaml"), true));
    }

    @Test
    void aReportFromBeforeTheLastSaveIsNoAgreement() {
        FileDigests old = files("1", "1");
        assertThat(
                new SaveRule(files("2", "2"), old, old, true, true, List.of(peer(old, false))).decide(Set.of()))
                .isEmpty();
        assertThat(
                new SaveRule(files("2", "2"), old, old, true, true, List.of(peer(old, true))).decide(Set.of()))
                .isPresent();
    }

    private static FileDigests files(String blog, String shop) {
        return new FileDigests(Map.of("blog.yaml", blog, "shop.yaml", shop), true);
    }

    private static SaveRule.Peer peer(FileDigests files, boolean sinceLastSave) {
        return new SaveRule.Peer(files.summary(), sinceLastSave);
    }
}
