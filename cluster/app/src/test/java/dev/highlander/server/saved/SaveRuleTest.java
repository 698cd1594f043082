package dev.highlander.server.saved;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

    @ParameterizedTest
    @CsvSource({"1, true, true", "1, false, false", "2, true, false"})
    void theFirstSavePrunesOnlyIfAllServersHaveTheseFilesAndTheyAskForIt(String peersBlog, boolean asked,
            boolean prunes) {
        FileDigests local = new FileDigests(files("1", "1").byName(), asked);
        FileDigests others = new FileDigests(files(peersBlog, "1").byName(), asked);

        assertThat(new SaveRule(null, local, null, true, true, List.of(peer(others, true))).decide(Set.of()))
                .contains(new SaveRule.Save(Set.of("blog.yaml", "shop.yaml"), prunes));
    }

    @Test
    void aStandbyMakesTheFirstSaveOnlyByForce() {
        SaveRule standby = new SaveRule(null, files("1", "1"), null, true, false, List.of());

        assertThat(standby.decide(Set.of())).isEmpty();
        assertThat(standby.decide(Set.of("shop.yaml"))).isPresent();
    }

    @Test
    void pruningBeginsWhenTheLastServerHasTheSavedFiles() {
        FileDigests local = files("1", "1");
        FileDigests saved = new FileDigests(local.byName(), false);

        assertThat(new SaveRule(saved, local, local, false, true, List.of(peer(local, true))).decide(Set.of()))
                .contains(new SaveRule.Save(Set.of(), true));
    }

    private static FileDigests files(String blog, String shop) {
        return new FileDigests(Map.of("blog.yaml", blog, "shop.yaml", shop), true);
    }

    private static SaveRule.Peer peer(FileDigests files, boolean sinceLastSave) {
        return new SaveRule.Peer(files.summary(), sinceLastSave);
    }
}
