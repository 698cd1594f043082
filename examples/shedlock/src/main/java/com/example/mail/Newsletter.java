package com.example.mail;

import dev.highlander.shedlock.HighlanderLockProvider;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

@Component
class Newsletter {
    private final HighlanderLockProvider locks;
    private final StringRedisTemplate redis;

    Newsletter(HighlanderLockProvider locks, StringRedisTemplate redis) {
        this.locks = locks;
        this.redis = redis;
    }

    @Scheduled(cron = "${newsletter.cron:0 0 6 * * *}")
    @SchedulerLock(name = "newsletter", lockAtLeastFor = "5m")
    public void send() {
        redis.opsForList().rightPush("outbox", "newsletter with epoch " + locks.epoch("newsletter"));
    }
}
