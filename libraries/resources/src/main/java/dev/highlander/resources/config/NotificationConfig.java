package dev.highlander.resources.config;

import dev.highlander.resources.schema.Field;
import dev.highlander.resources.schema.Format;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The {@code notifications} section of the config file, which says where failures are reported. It names the files or
 * variables that hold the receivers' URLs and passwords, and never contains those secrets itself.
 */
public record NotificationConfig(
        @Field(doc = "The console's address in links.", format = Format.HTTP_URL) Optional<String> consoleUrl,
        @Field(doc = "How long a workload may be unhealthy before that is reported.", byDefault = "5m") Duration unhealthyAfter,
        @Field(doc = "Where messages go.", listKey = "name", max = 500) List<Receiver> receivers) {
    /** The default settings, which have no receivers. */
    public static final NotificationConfig NONE = new NotificationConfig(Optional.empty(), Duration.ofMinutes(5),
            List.of());

    public NotificationConfig {
        receivers = List.copyOf(receivers);
    }

    /** The request that a receiver expects. */
    public enum MessageFormat {
        json, slack, discord, ntfy, ping, mail
    }

    /** How the connection to a mail server is encrypted. */
    public enum Encryption {
        starttls, tls, none
    }

    /** A mail server, and the addresses of a message. */
    public record Mail(
            @Field(doc = "The SMTP server's name or address.", presence = Field.Presence.REQUIRED) String host,
            @Field(doc = "Its port; by default 587 for starttls, 465 for tls and 25 for none.", min = 1, max = 65_535) Optional<Integer> port,
            @Field(doc = "How the connection is encrypted.", byDefault = "starttls") Encryption encryption,
            @Field(doc = "The CA certificates to trust instead of the machine's and Java's.", format = Format.ABSOLUTE_PATH) Optional<String> caFile,
            @Field(doc = "The name for the login.", format = Format.FILLED) Optional<String> username,
            @Field(doc = "The file that holds the login's password.", format = Format.ABSOLUTE_PATH) Optional<String> passwordFile,
            @Field(doc = "The sender's address.", presence = Field.Presence.REQUIRED) String from,
            @Field(doc = "The recipients' addresses.", presence = Field.Presence.REQUIRED, max = 50) List<String> to) {
        public Mail {
            to = List.copyOf(to);
        }
    }

    /** A webhook, which has either {@code urlFile} or {@code urlEnv}, or a receiver of {@code mail}. */
    public record Receiver(
            @Field(doc = "Its name in annotations, logs and metrics.", presence = Field.Presence.REQUIRED, format = Format.NAME) String name,
            @Field(doc = "The request that it expects.", presence = Field.Presence.REQUIRED) MessageFormat format,
            @Field(doc = "The file that holds its URL.", format = Format.ABSOLUTE_PATH) Optional<String> urlFile,
            @Field(doc = "The environment variable that holds its URL.", format = Format.VARIABLE) Optional<String> urlEnv,
            @Field(doc = "Whether messages have the program's output.", byDefault = "false") boolean includeOutput,
            @Field(doc = "Its workloads, each as NAME, NAMESPACE/NAME or NAMESPACE/*.", max = 1000) Optional<List<String>> workloads,
            @Field(doc = "The server and the addresses, for the format mail.") Optional<Mail> mail) {
        /** Returns whether it gets a request for every run, instead of changes of state. */
        public boolean isPing() {
            return format == MessageFormat.ping;
        }
    }
}
