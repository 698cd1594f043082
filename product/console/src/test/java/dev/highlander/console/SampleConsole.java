package dev.highlander.console;

import dev.highlander.console.metrics.HighlanderMetrics;
import dev.highlander.console.model.ShardsView;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;

/** Serves the sample for a look with a browser: {@code SampleConsole PORT [follower|begin|many|markup]}; ends when its input ends. */
final class SampleConsole {
    private SampleConsole() {}

    public static void main(String[] args) throws IOException {
        Instant now = InstantSource.system().instant();
        ScenarioSource source = new ScenarioSource(now);
        switch (args.length < 2 ? "leader" : args[1]) {
            case "leader" -> source.leads = true;
            case "follower" -> source.leads = false;
            case "begin" -> source.shards = ShardsView.NONE;
            case "many" -> {
                source.shards = SampleShards.many(now);
                source.addWorkers(5000);
            }
            case "markup" -> source.addMarkup();
            default -> throw new IllegalArgumentException("expected follower, begin, many or markup, not " + args[1]);
        }
        try (Console console = Console.start(ConsoleSettings.loopback(Integer.parseInt(args[0])), source, source,
                source, new HighlanderMetrics(true), InstantSource.system())) {
            while (System.in.read() >= 0) {
                source.restart();
                console.changed();
            }
        }
    }
}
