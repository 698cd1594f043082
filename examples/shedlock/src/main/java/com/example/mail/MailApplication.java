package com.example.mail;

import dev.highlander.ownership.LeaseStore;
import dev.highlander.shedlock.HighlanderLockProvider;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableScheduling;

@SpringBootApplication
@EnableScheduling
@EnableSchedulerLock(defaultLockAtMostFor = "10m")
public class MailApplication {
    public static void main(String[] arguments) {
        SpringApplication.run(MailApplication.class, arguments);
    }

    @Bean
    HighlanderLockProvider lockProvider(LeaseStore store) {
        return new HighlanderLockProvider(store);
    }
}
