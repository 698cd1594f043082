package dev.highlander.spring;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.context.SmartLifecycle;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.util.ReflectionUtils;

/**
 * Runs the missed and abandoned runs of at-least-once jobs. It looks for them at startup and then periodically, and
 * uses one thread for each job.
 */
final class CatchUp implements SmartLifecycle {
    private static final Logger log = LoggerFactory.getLogger(CatchUp.class);

    private final ListableBeanFactory beans;
    private final Jobs jobs;
    private final JobRunner runner;
    private final Duration interval;
    private volatile @Nullable CountDownLatch stopping;
    /** By the job's name. */
    private final Map<String, Thread> threads = new ConcurrentHashMap<>();

    CatchUp(ListableBeanFactory beans, Jobs jobs, JobRunner runner, Duration interval) {
        this.beans = beans;
        this.jobs = jobs;
        this.runner = runner;
        this.interval = interval;
    }

    @Override
    public void start() {
        CountDownLatch stop = new CountDownLatch(1);
        stopping = stop;
        runner.setStopping(false);
        // Without @EnableScheduling no job is meant to run by itself.
        if (beans.getBeanNamesForType(ScheduledAnnotationBeanPostProcessor.class).length > 0) {
            jobs.onDeclared(() -> startThreads(stop));
            startThreads(stop);
        }
    }

    /** Comes before the scheduler and the application's clients stop. A run that is interrupted here is made up by another replica. */
    @Override
    public void stop() {
        runner.setStopping(true);
        CountDownLatch stop = stopping;
        if (stop != null) {
            stop.countDown();
        }
        stopping = null;
        List<Thread> running = List.copyOf(threads.values());
        threads.clear();
        running.forEach(Thread::interrupt);
        try {
            for (Thread thread : running) {
                if (!thread.join(interval)) {
                    log.warn("thread={} event=still-running after={}", thread.getName(), interval);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public boolean isRunning() {
        return stopping != null;
    }

    private void startThreads(CountDownLatch stop) {
        for (Jobs.Declared declared : jobs.all()) {
            if (declared.job().atLeastOnce() && stop.getCount() > 0) {
                threads.computeIfAbsent(declared.job().name(), name -> Thread.ofPlatform().daemon()
                        .name("highlander-catch-up-" + name).start(() -> watch(name, stop)));
            }
        }
    }

    /** Only the latch ends it: a job may leave the thread interrupted. */
    private void watch(String job, CountDownLatch stop) {
        for (Duration pause = Duration.ZERO; stop.getCount() > 0; pause = interval) {
            try {
                if (!stop.await(pause.toNanos(), TimeUnit.NANOSECONDS)) {
                    // Looked up each time, since a refresh replaces the job.
                    Optional<Jobs.Declared> declared = jobs.named(job);
                    if (declared.isPresent()) {
                        runner.catchUp(declared.get().job(), () -> call(declared.get()));
                    }
                }
            } catch (InterruptedException e) {
                log.debug("job={} event=catch-up-interrupted", job);
            } catch (Exception | Error e) {
                log.error("job={} event=catch-up-failed", job,
                        e instanceof InvocationTargetException ? e.getCause() : e);
            }
        }
    }

    /** Through the proxy, as the scheduler does, so that transactions and other advice apply. */
    private void call(Jobs.Declared declared) throws ReflectiveOperationException {
        Object bean = beans.getBean(declared.bean());
        Method method = AopUtils.selectInvocableMethod(declared.method(), bean.getClass());
        ReflectionUtils.makeAccessible(method);
        method.invoke(bean);
    }
}
