package com.example.shop;

import dev.highlander.spring.RunOnce;
import dev.highlander.spring.ScheduledRun;
import java.sql.Timestamp;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Transactional;

/** Writes one row for each second, however many replicas run. */
@Component
class Reports {
    private final JdbcTemplate jdbc;

    Reports(JdbcTemplate jdbc) {
        this.jdbc = jdbc;
    }

    @Scheduled(cron = "* * * * * *")
    @RunOnce("report")
    @Transactional
    public void write() {
        ScheduledRun run = ScheduledRun.current();
        jdbc.update("insert into reports (scheduled, epoch, pid) values (?, ?, ?)",
                Timestamp.from(run.scheduledTime()), run.epoch().value(), ProcessHandle.current().pid());
    }
}
