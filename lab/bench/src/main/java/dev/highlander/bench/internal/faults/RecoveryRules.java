package dev.highlander.bench.internal.faults;

import dev.highlander.bench.internal.faults.Evidence.Program;
import dev.highlander.bench.internal.faults.Evidence.Statement;
import dev.highlander.bench.internal.faults.Findings.Rule;
import java.util.List;

/** After the healing, a program runs the last release, and every server tells the truth about it. */
record RecoveryRules(Evidence evidence, Program program, Findings findings) {
    private static final List<String> SERVERS = List.of("one", "two", "three");

    void check() {
        List<Copy> since = evidence.copiesOf(program).stream().filter(copy -> copy.lastSeen() > evidence.settled)
                .toList();
        for (Copy copy : since) {
            if (!copy.release().equals(evidence.lastRelease)) {
                findings.violate(Rule.NOT_RECOVERED,
                        copy + " runs release " + copy.release() + ", not " + evidence.lastRelease);
            }
        }
        boolean works = program.isWorker()
                ? since.stream().anyMatch(evidence::isAlive)
                : since.stream().anyMatch(copy -> copy.end() == Copy.End.SUCCEEDED);
        if (!works) {
            findings.violate(Rule.NOT_RECOVERED, program.name() + " does not run after the healing");
            return;
        }
        for (String server : SERVERS) {
            expect(evidence.health, server, "healthy", "true");
            if (program.isWorker()) {
                expect(evidence.placements, server, "its server", since.getLast().server());
            }
        }
    }

    private void expect(List<Statement> statements, String askedServer, String subject, String truth) {
        List<String> said = statements.stream()
                .filter(statement -> statement.askedServer().equals(askedServer)
                        && statement.program().equals(program.name()))
                .map(Statement::value).toList();
        if (!said.equals(List.of(truth))) {
            findings.violate(Rule.WRONG_STATUS,
                    askedServer + " says of " + program.name() + ": " + subject + " " + said + ", not " + truth);
        }
    }
}
