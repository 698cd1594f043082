package dev.highlander.workloads.report.notify;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.resources.config.NotificationConfig.MessageFormat;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

/** A message in a webhook's format. {@code path} and {@code query} are appended to those of the receiver's URL. Pure. */
record Payload(String path, String query, Map<String, String> headers, String body) {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
    private static final String TEXT = "text/plain; charset=utf-8";
    private static final int SLACK_SECTION = 3000;
    private static final int DISCORD_CONTENT = 2000;
    private static final int DISCORD_SUPPRESS_EMBEDS = 4;
    /** At 4,096 bytes, ntfy turns a message into an attachment. */
    private static final int PLAIN_BODY = 4000;

    static Payload of(MessageFormat format, Message message) {
        return switch (format) {
            case json -> json("", document(message));
            case slack -> json("", slack(message));
            // Without wait, Discord reports no error for a message that it loses.
            case discord -> json("wait=true", discord(message));
            case ntfy -> new Payload("", "", ntfyHeaders(message),
                    message.plainText(PLAIN_BODY));
            case ping ->
                new Payload(pingPath(message), "", Map.of("Content-Type", TEXT), message.plainText(PLAIN_BODY));
            case mail -> throw new IllegalArgumentException("mail is not sent over HTTP");
        };
    }

    private static Map<String, String> ntfyHeaders(Message message) {
        Map<String, String> headers = new HashMap<>(Map.of("Content-Type", TEXT, "Title", message.title(), "Priority",
                message.hasProblem() ? "high" : "default"));
        if (!message.link().isEmpty()) {
            headers.put("Click", message.link());
        }
        return headers;
    }

    private static Payload json(String query, ObjectNode body) {
        return new Payload("", query, Map.of("Content-Type", "application/json"), body.toString());
    }

    private static ObjectNode document(Message message) {
        ObjectNode body = JSON.objectNode().put("id", message.id()).put("cluster", message.cluster())
                .put("tenant", message.tenant()).put("title", message.title());
        for (Notice notice : message.notices()) {
            ObjectNode event = body.withArray("/events").addObject().put("id", notice.id()).put("type",
                    notice.type().name());
            if (!notice.workload().isEmpty()) {
                String[] key = notice.workload().split("/", 3);
                event.put("kind", key[0]).put("namespace", key[1]).put("name", key[2]);
            }
            event.put("time", Instant.ofEpochSecond(notice.time()).toString()).put("cause", notice.cause()).put("link",
                    message.link(notice));
            if (!notice.server().isEmpty()) {
                event.put("server", notice.server());
            }
            if (!notice.output().isEmpty()) {
                event.put("output", notice.output());
            }
        }
        return body;
    }

    private static ObjectNode slack(Message message) {
        ObjectNode body = JSON.objectNode().put("text", message.title()).put("mrkdwn", false).put("unfurl_links",
                false);
        ArrayNode blocks = body.putArray("blocks");
        blocks.addObject().put("type", "section").putObject("text").put("type", "plain_text").put("emoji", false)
                .put("text", message.text(SLACK_SECTION,
                        text -> text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;")));
        blocks.addObject().put("type", "context").putArray("elements").addObject().put("type", "mrkdwn").put("text",
                (message.link().isEmpty() ? "" : "<" + message.link() + "|Console> ") + "id " + message.id());
        return body;
    }

    /** Nothing takes effect in a code block, and without backticks nothing can end it. */
    private static ObjectNode discord(Message message) {
        String start = "```\n";
        String end = "\n```" + message.footer();
        ObjectNode body = JSON.objectNode().put("flags", DISCORD_SUPPRESS_EMBEDS)
                .put("content", start
                        + message.text(DISCORD_CONTENT - start.length() - end.length(), text -> text.replace('`', '\''))
                        + end);
        body.putObject("allowed_mentions").putArray("parse");
        return body;
    }

    /** A test must not count as a run. */
    private static String pingPath(Message message) {
        if (message.notices().getFirst().type() == NoticeType.Test) {
            return "/log";
        }
        return message.hasProblem() ? "/fail" : "";
    }
}
