package dev.highlander.app.internal.saved;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.internal.config.WorkloadFile;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Runs seeded histories of edits, late copies, rollbacks, outages, joins and changes of leaders. */
class SaveRuleTest {
    private static final List<String> FILES = List.of(WorkloadFile.MAIN, "blog.yaml", "shop.yaml");

    @Test
    void onlyDeploymentsChangeWhatIsSavedAndTheSameFilesEverywhereWin() {
        for (int seed = 0; seed < 300; seed++) {
            try {
                new History(seed).run();
            } catch (AssertionError e) {
                throw new AssertionError("seed " + seed, e);
            }
        }
    }

    @Test
    void filesThatChangedTogetherAreNotSavedIfOneWasOutdated() {
        SaveRule rule = new SaveRule(files("1", "2"), files("3", "3"), files("1", "1"), true, true,
                List.of(peer(files("1", "2"), true)), false);
        assertThat(rule.decide(Set.of())).isEmpty();
        assertThat(rule.decide(Set.of("shop.yaml")))
                .contains(new SaveRule.Save(Set.of("blog.yaml", "shop.yaml"), true));
    }

    @Test
    void aReportFromBeforeTheLastSaveIsNoAgreement() {
        FileDigests old = files("1", "1");
        assertThat(
                new SaveRule(files("2", "2"), old, old, true, true, List.of(peer(old, false)), false).decide(Set.of()))
                .isEmpty();
        assertThat(
                new SaveRule(files("2", "2"), old, old, true, true, List.of(peer(old, true)), false).decide(Set.of()))
                .isPresent();
    }

    private static FileDigests files(String blog, String shop) {
        return new FileDigests(Map.of("blog.yaml", blog, "shop.yaml", shop), true);
    }

    private static SaveRule.Peer peer(FileDigests files, boolean sinceLastSave) {
        return new SaveRule.Peer(files.summary(), sinceLastSave);
    }

    private static final class Server {
        final Map<String, String> disk = new HashMap<>();
        @Nullable
        FileDigests previous;
        boolean connected = true;
        boolean fresh = true;
        String reportedFiles = "";
        int reportedSave;
    }

    private static final class History {
        private final Random random;
        private final List<Server> servers = new ArrayList<>(List.of(new Server(), new Server()));
        private final List<Runnable> copies = new ArrayList<>();
        private Server leader = servers.getFirst();
        private @Nullable FileDigests saved;
        private int saves;

        History(int seed) {
            random = new Random(seed);
        }

        void run() {
            for (int step = 0; step < 100; step++) {
                Server server = pick(servers);
                switch (random.nextInt(10)) {
                    case 0 -> deploy(server, pick(FILES), "release " + step);
                    // A rollback to one of a few releases, or the file's removal.
                    case 1 -> deploy(server, pick(FILES), pick(List.of("a", "b", "")));
                    case 2, 3 -> deliverCopy();
                    case 4 -> server.connected = !server.connected;
                    case 5 -> server.fresh = true; // a restart
                    case 6 -> leader = server;
                    case 7 -> join();
                    default -> sync(server);
                }
                sync(pick(servers));
            }
            for (Server server : servers) {
                server.connected = true;
                FILES.forEach(file -> server.disk.put(file, "last"));
                sync(pick(servers));
            }
            for (int round = 0; round < 3; round++) {
                servers.forEach(this::sync);
            }
            assertThat(saved).isEqualTo(new FileDigests(leader.disk, true));
        }

        private void deploy(Server first, String file, String release) {
            Consumer<Server> copy = server -> server.disk.compute(file, (_, _) -> release.isEmpty() ? null : release);
            copy.accept(first);
            servers.forEach(server -> copies.add(() -> copy.accept(server)));
        }

        private void deliverCopy() {
            if (!copies.isEmpty()) {
                copies.remove(random.nextInt(copies.size())).run();
            }
        }

        private void join() {
            if (servers.size() < 4) {
                servers.add(new Server());
                servers.getLast().disk.put(pick(FILES), "a");
            }
        }

        private void sync(Server server) {
            if (!server.connected) {
                return;
            }
            FileDigests local = new FileDigests(Map.copyOf(server.disk), true);
            server.fresh |= !local.equals(server.previous);
            server.reportedFiles = local.summary();
            server.reportedSave = saves;
            List<SaveRule.Peer> peers = servers.stream().filter(other -> !other.equals(server))
                    .map(other -> new SaveRule.Peer(other.reportedFiles, other.reportedSave == saves)).toList();
            SaveRule rule = new SaveRule(saved, local, server.previous, server.fresh, server.equals(leader), peers,
                    false);
            FileDigests before = saved;
            rule.decide(Set.of()).ifPresent(save -> {
                Map<String, String> next = new HashMap<>(before == null ? Map.of() : before.byName());
                save.files().forEach(file -> next.compute(file, (_, _) -> server.disk.get(file)));
                saved = new FileDigests(next, save.prune());
                saves++;
            });
            check(server, local, before);
            server.previous = local;
            server.fresh &= rule.awaitsReports();
        }

        private void check(Server server, FileDigests local, @Nullable FileDigests before) {
            boolean unanimous = servers.stream().allMatch(other -> other.reportedFiles.equals(server.reportedFiles));
            if (before == null) {
                assertThat(saved).as("the first save")
                        .isEqualTo(server.equals(leader) ? new FileDigests(local.byName(), unanimous) : null);
                return;
            }
            FileDigests after = requireNonNull(saved);
            FileDigests previous = Objects.requireNonNullElse(server.previous, local);
            if (previous.differences(before).isEmpty()) {
                assertThat(after.byName()).as("an edit on a current server counts").isEqualTo(local.byName());
            }
            if (!unanimous && !after.equals(before)) {
                Set<String> edited = local.differences(previous);
                assertThat(after.differences(before)).as("only edits are saved").isSubsetOf(edited);
                assertThat(after.differences(before)).as("no missed deployment is undone")
                        .noneMatch(previous.differences(before)::contains);
                assertThat(after.differences(local)).as("edits are saved together").noneMatch(edited::contains);
                assertThat(after.prune()).isEqualTo(before.prune());
            }
        }

        private <T> T pick(List<T> items) {
            return items.get(random.nextInt(items.size()));
        }
    }
}
