package com.example.shop;

import dev.highlander.spring.LeadershipAcquiredEvent;
import dev.highlander.spring.LeadershipLostEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.event.EventListener;
import org.springframework.stereotype.Component;

/** Where work that only one replica may do, such as consuming a feed, is started and stopped. */
@Component
class Leader {
    private static final Logger log = LoggerFactory.getLogger(Leader.class);

    @EventListener
    void start(LeadershipAcquiredEvent event) {
        log.info("leading with epoch {}", event.ownership().epoch());
    }

    @EventListener
    void stop(LeadershipLostEvent event) {
        log.info("no longer leading: {}", event.reason());
    }
}
