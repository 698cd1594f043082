package dev.highlander.resources.config;

import dev.highlander.resources.schema.Field;
import dev.highlander.resources.schema.Format;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The key {@code notifications} of the config file. It holds no receiver's URL, only where to read it. */
public record NotificationConfig(
        @Field(doc = "The console's address in links.", format = Format.HTTP_URL) Optional<String> consoleUrl,
        @Field(doc = "How long a workload may be unhealthy before that is reported.", byDefault = "5m") Duration unhealthyAfter,
        @Field(doc = "Where messages go.", listKey = "name", max = 500) List<Receiver> receivers) {
    /** Nothing is sent. */
    public static final NotificationConfig NONE = new NotificationConfig(Optional.empty(), Duration.ofMinutes(5),
            List.of());

    public NotificationConfig {
        receivers = List.copyOf(receivers);
    }

    /** The request that a receiver expects. */
    public enum MessageFormat {
        json, slack, discord, ntfy, ping
    }

    /** A webhook. It has either {@code urlFile} or {@code urlEnv}. */
    public record Receiver(
            @Field(doc = "Its name in annotations, logs and metrics.", presence = Field.Presence.REQUIRED, format = Format.NAME) String name,
            @Field(doc = "The request that it expects.", presence = Field.Presence.REQUIRED) MessageFormat format,
            @Field(doc = "The file that holds its URL.", format = Format.ABSOLUTE_PATH) Optional<String> urlFile,
            @Field(doc = "The environment variable that holds its URL.", format = Format.VARIABLE) Optional<String> urlEnv,
            @Field(doc = "Whether messages have the program's last output.", byDefault = "false") boolean includeOutput,
            @Field(doc = "Its workloads, each as NAME, NAMESPACE/NAME or NAMESPACE/*.", max = 1000) Optional<List<String>> workloads) {
        /** Whether it gets a request for every run, instead of changes of state. */
        public boolean isPing() {
            return format == MessageFormat.ping;
        }
    }
}
