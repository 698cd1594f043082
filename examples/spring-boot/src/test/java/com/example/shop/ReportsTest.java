package com.example.shop;

import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyString;
import static org.mockito.ArgumentMatchers.eq;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.mockStatic;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import dev.highlander.ownership.Epoch;
import dev.highlander.spring.ScheduledRun;
import java.sql.Timestamp;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;

/** Calls a job without Spring and without a store. */
class ReportsTest {
    @Test
    void aReportHasTheTimeAndEpochOfItsRun() {
        JdbcTemplate jdbc = mock(JdbcTemplate.class);
        Reports reports = new Reports(jdbc);

        var run = mock(ScheduledRun.class);
        when(run.scheduledTime()).thenReturn(Instant.parse("2027-03-01T02:00:00Z"));
        when(run.epoch()).thenReturn(new Epoch(1));
        try (var runs = mockStatic(ScheduledRun.class)) {
            runs.when(ScheduledRun::current).thenReturn(run);
            reports.write();
        }

        Timestamp scheduled = Timestamp.from(Instant.parse("2027-03-01T02:00:00Z"));
        verify(jdbc).update(anyString(), eq(scheduled), eq(1L), any());
    }
}
