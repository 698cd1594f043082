package dev.highlander.spring;

import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Registers the {@link Metrics} if Micrometer is on the class path. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(MeterBinder.class)
final class MetricsConfiguration {
    @Bean
    Metrics highlanderMetrics(ObjectProvider<Leadership> leadership, ObjectProvider<Jobs> jobs) {
        Metrics metrics = new Metrics(leadership);
        jobs.ifAvailable(all -> all.onName(metrics::declare));
        return metrics;
    }
}
