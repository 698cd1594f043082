package dev.highlander.ownership.mysql;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs a warning if the server's settings let a crash lose commits, because an epoch could then be issued twice. */
final class ServerAdvice {
    private static final Logger log = LoggerFactory.getLogger(ServerAdvice.class);

    private ServerAdvice() {}

    static void warn(Connection connection) throws SQLException {
        for (String setting : unsafeSettings(connection)) {
            log.warn("store=mysql event=unsafe-setting {} expected=1"
                    + " effect=\"a crash of the host can reissue an epoch\"", setting);
        }
    }

    /** With a binary log, recovery rolls back what that log lacks. MariaDB's default is not to flush it. */
    static List<String> unsafeSettings(Connection connection) throws SQLException {
        Map<String, String> settings = new HashMap<>();
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("show global variables where variable_name in"
                        + " ('innodb_flush_log_at_trx_commit', 'log_bin', 'sync_binlog')")) {
            while (rows.next()) {
                settings.put(rows.getString(1), rows.getString(2));
            }
        }
        List<String> unsafe = new ArrayList<>();
        String flush = settings.getOrDefault("innodb_flush_log_at_trx_commit", "1");
        if (flush.equals("0") || flush.equals("2")) {
            unsafe.add("innodb_flush_log_at_trx_commit=" + flush);
        }
        String sync = settings.getOrDefault("sync_binlog", "1");
        if ("ON".equals(settings.get("log_bin")) && !sync.equals("1")) {
            unsafe.add("sync_binlog=" + sync);
        }
        return unsafe;
    }
}
