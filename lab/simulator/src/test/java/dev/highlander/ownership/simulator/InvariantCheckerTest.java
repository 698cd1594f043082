package dev.highlander.ownership.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.ownership.Mutant;
import dev.highlander.ownership.simulator.Violation.Rule;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Mutation tests for the invariant checker, which must detect every planted bug. */
class InvariantCheckerTest {
    private static final int PATIENCE = 20_000;

    /**
     * The starting seeds for bugs that few seeds expose. A change to the simulator makes the search slower until these
     * are updated.
     */
    private static final Map<Candidates, Long> LAST_FOUND_BY = Map.of(StoreMutant.DEATH_OF_ANOTHER_COUNTED, 4_141L,
            StoreMutant.EXPIRED_SESSION_NOT_ENDED, 15_447L, StoreMutant.VOTES_NOT_KEPT, 718L,
            StoreMutant.ACKNOWLEDGED_BEFORE_WRITTEN, 2_060L, StoreMutant.READS_NOT_CONFIRMED, 582L,
            StoreMutant.OWN_STAMPS_BY_TERM, 8_373L);

    @ParameterizedTest
    @MethodSource
    @Tag("long")
    void aPlantedMistakeOfTheElectorIsFoundOverEveryStoreWhereItMatters(Mutant mutant, StoreKind store) {
        find(mutant.name(), mutant, store, mutant.breaks());
    }

    static Stream<Arguments> aPlantedMistakeOfTheElectorIsFoundOverEveryStoreWhereItMatters() {
        return Arrays.stream(Mutant.values()).flatMap(mutant -> Arrays.stream(StoreKind.values())
                .filter(mutant::matters)
                .map(store -> Arguments.of(mutant, store)));
    }

    @ParameterizedTest
    @EnumSource
    void aPlantedMistakeOfAStoresProtocolIsFound(StoreMutant mutant) {
        find(mutant.name(), mutant, mutant.store(), mutant.breaks());
    }

    private static void find(String name, Candidates mutant, StoreKind store, Set<Rule> breaks) {
        SimulationOptions options = SimulationOptions.standard().withCandidates(mutant).withStore(store);
        long from = LAST_FOUND_BY.getOrDefault(mutant, 1L);
        for (long seed = from; seed < from + PATIENCE; seed++) {
            SimulationResult result = Simulation.run(seed, options);
            if (!result.passed()) {
                Violation first = result.violations().getFirst();
                System.out.println(store.label() + " " + name + " found by seed " + seed + ": " + first);
                assertThat(breaks).contains(first.rule());
                return;
            }
        }
        throw new AssertionError(name + " was not found over " + store + " within " + PATIENCE + " seeds");
    }
}
