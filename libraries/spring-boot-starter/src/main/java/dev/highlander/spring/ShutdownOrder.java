package dev.highlander.spring;

import dev.highlander.ownership.Highlander;
import dev.highlander.ownership.LeaseManager;
import dev.highlander.ownership.LeaseStore;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.concurrent.ExecutorConfigurationSupport;

/**
 * Keeps the leases open until the application's schedulers have shut down.
 *
 * <p>A scheduler that waits for its tasks does so when its bean is destroyed. Spring destroys beans in the reverse
 * order of their creation, which would close the auto-configured store first and so end the runs. A bean that depends
 * on another is destroyed before it, so each scheduler is declared to depend on the leases. That is done when the
 * context closes, to include lazy beans.
 */
record ShutdownOrder(ConfigurableListableBeanFactory beans) implements ApplicationListener<ContextClosedEvent> {
    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        List<String> leases = new ArrayList<>();
        List<String> schedulers = new ArrayList<>();
        for (String name : beans.getSingletonNames()) {
            Object bean = beans.getSingleton(name);
            if (bean instanceof LeaseStore || bean instanceof LeaseManager || bean instanceof Highlander) {
                leases.add(name);
            } else if (runsTasks(bean)) {
                schedulers.add(name);
            }
        }
        leases.forEach(lease -> schedulers.forEach(scheduler -> beans.registerDependentBean(lease, scheduler)));
    }

    /** A configurer or a factory bean may own an executor that is no bean itself. */
    private static boolean runsTasks(@Nullable Object bean) {
        return bean instanceof TaskScheduler || bean instanceof Executor || bean instanceof SchedulingConfigurer
                || bean instanceof ExecutorConfigurationSupport;
    }
}
