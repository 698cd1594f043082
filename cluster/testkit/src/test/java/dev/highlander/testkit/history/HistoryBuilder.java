package dev.highlander.testkit.history;

import java.util.ArrayList;
import java.util.List;

/** A history builder. By default each operation has its own client. */
final class HistoryBuilder {
    private final List<Operation> operations = new ArrayList<>();
    private final List<Reign> reigns = new ArrayList<>();
    private final List<Lead> leads = new ArrayList<>();
    private final List<EndState> ends = new ArrayList<>();

    static Entry entry(String value, long revision) {
        return new Entry(value, revision);
    }

    HistoryBuilder read(String key, Entry entry, long from, long to) {
        return add(key, new Action.Read(), from, to, new Outcome.Done(entry));
    }

    HistoryBuilder write(String key, String value, long revision, long from, long to) {
        return add(key, new Action.Write(value), from, to, new Outcome.Done(entry(value, revision)));
    }

    HistoryBuilder lostWrite(String key, String value, long from, long to) {
        return add(key, new Action.Write(value), from, to, new Outcome.Unknown());
    }

    HistoryBuilder writeIf(String key, String value, long expected, long revision, long from, long to) {
        return add(key, new Action.WriteIf(value, expected), from, to, new Outcome.Done(entry(value, revision)));
    }

    HistoryBuilder refused(String key, String value, long expected, Entry present, long from, long to) {
        return add(key, new Action.WriteIf(value, expected), from, to, new Outcome.Refused(present));
    }

    HistoryBuilder lostWriteIf(String key, String value, long expected, long from, long to) {
        return add(key, new Action.WriteIf(value, expected), from, to, new Outcome.Unknown());
    }

    HistoryBuilder add(String key, Action action, long from, long to, Outcome outcome) {
        operations.add(new Operation(operations.size(), "a", key, action, from, to, outcome));
        return this;
    }

    HistoryBuilder reign(String node, long epoch, long from, long until) {
        reigns.add(new Reign(node, 1, epoch, from, until));
        return this;
    }

    HistoryBuilder lead(String node, long term) {
        leads.add(new Lead(node, 1, term, 0));
        return this;
    }

    HistoryBuilder end(EndState state) {
        ends.add(state);
        return this;
    }

    History history() {
        return new History(operations, reigns, leads, ends);
    }

    List<Violation> violations() {
        return HistoryCheck.of(history());
    }
}
